package io.muster.controller.placement.rules;

import io.muster.log.v1.BrokerVersion;
import io.muster.metadata.image.MetadataImage;
import io.muster.metadata.image.broker.Broker;
import io.muster.net.NodeId;

/**
 * The deploy that an image shows. The <em>incoming</em> version is that of the unfenced broker that most recently joined or changed its
 * version; all others are <em>outgoing</em>. So a rollback is a rollout like any other, and every controller derives the same one.
 * Immutable.
 */
public final class Rollout {
    /** A rollout has stalled if no broker of the incoming version has joined for this long, on the cluster's clock. */
    public static final long STALLED_AFTER_MS = 300_000;

    private static final Rollout NONE = new Rollout(BrokerVersion.getDefaultInstance(), 0, false);

    private final BrokerVersion newest;
    private final long clockMs;
    private final boolean isActive;

    private Rollout(BrokerVersion newest, long clockMs, boolean isActive) {
        this.newest = newest;
        this.clockMs = clockMs;
        this.isActive = isActive;
    }

    public static Rollout of(MetadataImage image) {
        Broker newest = null;
        for (Broker broker : image.brokers()) {
            if (broker.hasVersion() && broker.isUnfenced() && (newest == null || isNewer(broker, newest))) {
                newest = broker;
            }
        }
        if (newest == null) {
            return NONE;
        }
        BrokerVersion version = newest.version();
        boolean isMixed = false;
        for (Broker broker : image.brokers()) {
            isMixed |= !broker.isFenced() && !broker.version().getName().equals(version.getName());
        }
        return new Rollout(version, image.clockMs(), isMixed && isRecent(version, image.clockMs()));
    }

    private static boolean isNewer(Broker a, Broker b) {
        int byTime = Long.compare(a.version().getSinceClockMs(), b.version().getSinceClockMs());
        return byTime != 0 ? byTime > 0 : a.epoch() > b.epoch();
    }

    private static boolean isRecent(BrokerVersion version, long atMs) {
        return atMs - version.getSinceClockMs() < STALLED_AFTER_MS;
    }

    /** True while brokers of an outgoing version run and the rollout has not stalled. */
    public boolean isActive() {
        return isActive;
    }

    public boolean isIncoming(Broker broker) {
        return isActive && runsNewest(broker);
    }

    public boolean isOutgoing(Broker broker) {
        return isActive && !runsNewest(broker);
    }

    /** True if the broker is incoming, and joined or changed its version recently. */
    boolean isNewcomer(Broker broker) {
        return isIncoming(broker) && broker.hasVersion() && isRecent(broker.version(), clockMs);
    }

    private boolean runsNewest(Broker broker) {
        return broker.version().getName().equals(newest.getName());
    }

    /** True if the broker is not expected back once it stops: its id was assigned, and the deploy brings brokers with new ids. */
    boolean replaces(Broker broker) {
        return this != NONE && !newest.getInPlace() && !runsNewest(broker) && broker.id() >= NodeId.FIRST_ASSIGNED;
    }

    /** True if such a broker has stopped gracefully, so that its replicas need not wait for the replacement delay. */
    boolean hasReplaced(Broker broker) {
        return replaces(broker)
                && broker.hasStoppedGracefully()
                && !broker.isFencedByOperator()
                && isRecent(newest, broker.absence().stateSinceMs());
    }

    /** "version 2.1 is being rolled out". */
    public String clause() {
        return newest.getName().isEmpty()
                ? "brokers without a version are being rolled out"
                : "version " + newest.getName() + " is being rolled out";
    }
}
