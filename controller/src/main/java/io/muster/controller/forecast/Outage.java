package io.muster.controller.forecast;

import io.muster.log.v1.CauseKind;
import io.muster.metadata.image.broker.Broker;
import io.muster.metadata.image.broker.Losses;
import io.muster.rpc.v1.ReplayTotals;
import io.muster.rpc.v1.ReplayedOutage;

/** The time from when a broker was fenced until it was unfenced: as it was, and as it would have been. Not thread-safe. */
final class Outage {
    final int broker;
    final CauseKind kind;
    /** Cluster's clock, milliseconds. */
    final long fencedClockMs;

    private final long fencedMs;
    private final boolean isLoss;
    private final long silenceMs;
    private int reassigned;
    private int moved;

    /** It would not have been fenced. */
    boolean avoided;
    /** For how long it would have been silent without being fenced; 0 if it would have been fenced already. */
    long heardAfterMs;
    /** How much later it would have been fenced. */
    long laterMs;
    /** Its replicas were due to be moved. */
    boolean wasAway;
    /** They would have been. */
    boolean wouldBeAway;

    /**
     * @param before the broker before it was fenced
     * @param after the broker once it was
     * @param fencedMs wall time, milliseconds since 1970
     * @param sessionTimeoutMs the silence after which brokers were fenced then
     */
    Outage(Broker before, Broker after, CauseKind kind, long fencedMs, long fencedClockMs, long sessionTimeoutMs) {
        this.broker = before.id();
        this.kind = kind;
        this.fencedMs = fencedMs;
        this.fencedClockMs = fencedClockMs;
        this.isLoss = !before.losses().equals(after.losses());
        this.silenceMs = kind == CauseKind.SESSION_TIMEOUT ? sessionTimeoutMs : 0;
    }

    /** A partition that the broker led has another leader. */
    void reassigned() {
        reassigned++;
    }

    /** A replica of the broker is placed on another one. */
    void moved() {
        moved++;
    }

    int movedReplicas() {
        return moved;
    }

    /**
     * What it comes to.
     *
     * @param movedThen replicas that would have been moved
     * @param was the losses of the broker at the end
     * @param wouldBe the losses that it would have had
     */
    ReplayedOutage.Builder end(int movedThen, Losses was, Losses wouldBe) {
        long silenceThenMs = avoided ? heardAfterMs : silenceMs + laterMs;
        return ReplayedOutage.newBuilder()
                .setBroker(broker)
                .setFencedMs(fencedMs)
                .setKind(kind)
                .setAvoided(avoided)
                .setLaterMs(avoided ? 0 : laterMs)
                .setWas(totals(1, moved, silenceMs, was))
                .setWouldBe(totals(avoided ? 0 : 1, movedThen, silenceThenMs, avoided ? Losses.NONE : wouldBe));
    }

    private ReplayTotals totals(int fencings, int replicas, long silentMs, Losses losses) {
        return ReplayTotals.newBuilder()
                .setFencings(fencings)
                .setReplicasMoved(replicas)
                .setLeaderlessMs(reassigned * silentMs)
                .setFlapWaitMs(isLoss && losses.waitUntilMs() > 0 ? losses.waitUntilMs() - losses.lastMs() : 0)
                .build();
    }
}
