package io.muster.metadata.image.broker;

/**
 * How often a broker was lost recently: it died or fell silent while it owned partitions, without having asked to stop.
 *
 * @param count consecutive losses, each within the flap window after the previous one
 * @param lastMs the last one, on the cluster's clock, milliseconds
 * @param waitUntilMs the broker stays fenced until then, on the cluster's clock, milliseconds; 0 if it need not wait
 */
public record Losses(int count, long lastMs, long waitUntilMs) {
    /** Never lost, or not for a long time. */
    public static final Losses NONE = new Losses(0, 0, 0);

    public static Losses of(io.muster.log.v1.Losses record) {
        return record.getCount() == 0
                ? NONE
                : new Losses(record.getCount(), record.getLastMs(), record.getWaitUntilMs());
    }

    public io.muster.log.v1.Losses toRecord() {
        return io.muster.log.v1.Losses.newBuilder()
                .setCount(count)
                .setLastMs(lastMs)
                .setWaitUntilMs(waitUntilMs)
                .build();
    }

    /** Whether the broker still has to wait at that time of the cluster's clock. */
    public boolean isWaiting(long clockMs) {
        return clockMs < waitUntilMs;
    }
}
