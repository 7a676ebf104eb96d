package io.muster.controller.placement.rules;

import io.muster.log.v1.BrokerState;
import io.muster.log.v1.OperationRecord;
import io.muster.metadata.image.MetadataImage;
import java.util.BitSet;

/**
 * What a {@link Rollout} means for one decision. It only orders brokers that every rule allows, and only for work that leaves an outgoing
 * broker in order: failover and the repair of lost replicas ignore it. Brokers are named by their {@link BrokerIndex}. Not thread-safe.
 */
public final class VersionPreference {
    /** An incoming broker is preferred up to this many fair shares: its own, and that of the broker that it replaces. */
    private static final int SHARES_MAX = 2;

    private final MetadataImage image;
    private final BrokerIndex brokers;
    private final Rollout rollout;
    private final BitSet stopping = new BitSet();

    /** For each unit of capacity; negative until it is needed. */
    private double fairReplicas = -1;

    VersionPreference(MetadataImage image, BrokerIndex brokers) {
        this.image = image;
        this.brokers = brokers;
        this.rollout = Rollout.of(image);
    }

    public Rollout rollout() {
        return rollout;
    }

    /** This decision begins or continues the broker's shutdown. */
    public void setStopping(int b) {
        stopping.set(b);
    }

    /** True if the work of this broker goes to the incoming version; false for -1. */
    public boolean isDeparting(int b) {
        return b >= 0
                && rollout.isOutgoing(brokers.broker(b))
                && (isStopping(b)
                        || brokers.use(b) == BrokerUse.LEAVING
                        || brokers.use(b) == BrokerUse.MAINTENANCE
                        || isReplaced(b));
    }

    private boolean isStopping(int b) {
        return stopping.get(b) || brokers.broker(b).state() == BrokerState.STOPPING;
    }

    /** True if the broker is shutting down, or has drained itself to do so, and is not expected back; false for -1. */
    public boolean isLeavingForGood(int b) {
        return isDeparting(b)
                && rollout.replaces(brokers.broker(b))
                && image.operations()
                        .openOn(brokers.id(b))
                        .map(OperationRecord::getByBroker)
                        .orElse(isStopping(b));
    }

    /** True if a deploy has replaced the broker. An operator's operation on it takes precedence. */
    public boolean isReplaced(int b) {
        return rollout.hasReplaced(brokers.broker(b))
                && image.operations()
                        .openOn(brokers.id(b))
                        .map(OperationRecord::getByBroker)
                        .orElse(true);
    }

    /** True if the broker is a first choice for the work of a departing one. */
    public boolean prefers(int b) {
        return isIncoming(b) && brokers.planned(b) < SHARES_MAX * fairReplicas() * brokers.capacity(b);
    }

    private double fairReplicas() {
        if (fairReplicas < 0) {
            double replicas = 0;
            double capacity = 0;
            for (int b = 0; b < brokers.size(); b++) {
                replicas += brokers.planned(b);
                capacity += brokers.isLive(b) && brokers.use(b) == BrokerUse.OPEN ? brokers.capacity(b) : 0;
            }
            fairReplicas = replicas / Math.max(1, capacity);
        }
        return fairReplicas;
    }

    public boolean isIncoming(int b) {
        return rollout.isIncoming(brokers.broker(b));
    }

    public boolean isNewcomer(int b) {
        return rollout.isNewcomer(brokers.broker(b));
    }

    /** True if a leadership stays with broker id {@code leader} for now, because {@code preferred} is about to stop. */
    public boolean keepsLeader(int leader, int preferred) {
        return rollout.isActive()
                && image.broker(leader).filter(rollout::isIncoming).isPresent()
                && image.broker(preferred).filter(rollout::isOutgoing).isPresent()
                && brokers.use(brokers.indexOf(leader)) == BrokerUse.OPEN;
    }
}
