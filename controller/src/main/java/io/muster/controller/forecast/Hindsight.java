package io.muster.controller.forecast;

import io.muster.config.Settings;
import io.muster.error.ErrorCode;
import io.muster.error.MusterException;
import io.muster.metadata.image.Applied;
import io.muster.metadata.image.MetadataImage;
import io.muster.metadata.image.broker.Broker;
import io.muster.metadata.log.HistoryReader;
import io.muster.rpc.v1.ReplayHistoryReply;
import io.muster.rpc.v1.ReplayHistoryRequest;
import io.muster.rpc.v1.ReplayTotals;
import io.muster.rpc.v1.ReplayedOutage;
import java.util.function.BooleanSupplier;
import org.jspecify.annotations.Nullable;

/**
 * What would have been different in the past with other settings. Reads the log once, and keeps one image, the brokers and the first outages that
 * differ. Each outage is judged by itself, on the cluster as it was. Not thread-safe.
 */
public final class Hindsight implements HistoryReader {
    private static final int OUTAGES_TOLD = 1_000;

    private final ReplaySettings settings;
    private final long sinceMs;
    private final BooleanSupplier isLate;
    private final ReplayHistoryReply.Builder reply = ReplayHistoryReply.newBuilder();
    private final ReplayTotals.Builder was = ReplayTotals.newBuilder();
    private final ReplayTotals.Builder wouldBe = ReplayTotals.newBuilder();
    private final ReplayUnknowns unknowns;
    private MetadataImage newest;
    private @Nullable ReplayedBatches batches;

    /**
     * @param image the newest image
     * @param node what the controller's own node is configured with; it counts where the log holds no setting
     * @param isLate true when the caller waits no longer
     * @throws MusterException INVALID_ARGUMENT for settings that cannot be replayed or cannot be in force together
     */
    public Hindsight(ReplayHistoryRequest request, MetadataImage image, Settings node, BooleanSupplier isLate) {
        this.settings = new ReplaySettings(request.getSettingsList(), node, image);
        this.unknowns = new ReplayUnknowns(settings);
        this.sinceMs = request.getSinceMs();
        this.isLate = isLate;
        this.newest = image;
    }

    @Override
    public void begins(MetadataImage image) {
        newest = image;
        reply.setFirstOffset(image.nextOffset());
    }

    /** @throws MusterException TIMED_OUT if the caller waits no longer */
    @Override
    public boolean next(Applied applied) {
        if (isLate.getAsBoolean()) {
            throw new MusterException(
                    ErrorCode.TIMED_OUT, "The replay timed out; retry with a longer timeout or a shorter period.");
        }
        newest = applied.after();
        if (batches != null || applied.batch().getTimestampMs() >= sinceMs) {
            started(applied.before(), applied.batch().getTimestampMs()).next(applied);
        }
        return true;
    }

    private ReplayedBatches started(MetadataImage start, long firstMs) {
        ReplayedBatches running = batches;
        if (running == null) {
            running = new ReplayedBatches(settings, start, this::add);
            batches = running;
            reply.setFromMs(start.timestampMs() == 0 ? firstMs : Math.max(sinceMs, start.timestampMs()));
            unknowns.see(start);
            for (Broker broker : start.brokers()) {
                if (broker.isFenced() && start.work(broker.id()).replicas() > 0) {
                    unknowns.wasAwayBefore(broker.id());
                }
            }
        }
        return running;
    }

    private void add(ReplayedOutage outage) {
        add(was, outage.getWas());
        add(wouldBe, outage.getWouldBe());
        unknowns.see(outage);
        boolean differs = outage.getLaterMs() != 0 || !outage.getWas().equals(outage.getWouldBe());
        if (differs) {
            reply.setOutageCount(reply.getOutageCount() + 1);
            if (reply.getOutagesCount() < OUTAGES_TOLD) {
                reply.addOutages(outage);
            }
        }
    }

    private static void add(ReplayTotals.Builder sum, ReplayTotals part) {
        sum.setFencings(sum.getFencings() + part.getFencings())
                .setReplicasMoved(sum.getReplicasMoved() + part.getReplicasMoved())
                .setLeaderlessMs(sum.getLeaderlessMs() + part.getLeaderlessMs())
                .setFlapWaitMs(sum.getFlapWaitMs() + part.getFlapWaitMs());
    }

    /** The newest image that was read. */
    public MetadataImage newest() {
        return newest;
    }

    /**
     * What came of it, once the log was read.
     *
     * @param clockMs the cluster's clock now
     */
    public ReplayHistoryReply end(long clockMs) {
        long nowMs = newest.timestampMs() + clockMs - newest.clockMs();
        started(newest, nowMs).end(newest, clockMs);
        unknowns.see(newest);
        return reply.setUntilMs(nowMs)
                .setOffset(newest.nextOffset())
                .setWas(was)
                .setWouldBe(wouldBe)
                .addAllUnknown(unknowns.sentences())
                .build();
    }
}
