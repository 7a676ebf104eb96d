package io.muster.controller.placement.rules;

import io.muster.log.v1.FailurePolicy;
import io.muster.log.v1.OperationKind;
import io.muster.log.v1.OperationState;
import io.muster.metadata.image.MetadataImage;
import io.muster.metadata.image.broker.Absence;
import io.muster.metadata.image.broker.Broker;
import io.muster.metadata.image.resource.Resource;
import java.util.HashSet;
import java.util.Set;

/**
 * How long a broker may be away before others get its replicas; see {@link Absence}.
 *
 * @param ms milliseconds of the cluster's clock
 */
public record ReplacementDelay(long ms) {
    /**
     * What a broker that registers has to become ready, once in an absence, however long that was: when all come back together, the
     * first that is ready is not given the places of the others.
     */
    private static final long JOIN_MS = 30_000;

    /** That of a resource, where this is the cluster's. */
    public ReplacementDelay of(Resource resource) {
        FailurePolicy policy = resource.policy().failures();
        return policy.hasReplacementDelayMs() ? new ReplacementDelay(policy.getReplacementDelayMs()) : this;
    }

    /** Those that occur, where this is the cluster's. */
    public Set<ReplacementDelay> all(MetadataImage image) {
        Set<ReplacementDelay> all = new HashSet<>(Set.of(this));
        image.resourceIndex().replacementDelaysMs().forEach(own -> all.add(new ReplacementDelay(own)));
        return all;
    }

    /** How long a broker is away when all its places are given to others, where this is the cluster's delay; milliseconds. */
    public long longestMs(MetadataImage image) {
        return all(image).stream().mapToLong(ReplacementDelay::ms).max().orElseThrow();
    }

    /** True if the place of the broker is given to others: it has been away for so long, or is to go. */
    public boolean isOver(MetadataImage image, Broker broker, long clockMs) {
        return broker.isFenced()
                && !isReplacementDeferred(image, broker)
                && (BrokerUse.of(image, broker) == BrokerUse.LEAVING
                        || isReplacedNow(image, broker)
                        || clockMs >= overFromMs(broker));
    }

    /** True if an operator does not want to wait for the broker. */
    private static boolean isReplacedNow(MetadataImage image, Broker broker) {
        return image.operations()
                .openOn(broker.id())
                .filter(operation -> operation.getKind() == OperationKind.REPLACE_NOW)
                .isPresent();
    }

    /** A broker in maintenance is not replaced before that ends, and one that has a successor is replaced by that. */
    public static boolean isReplacementDeferred(MetadataImage image, Broker broker) {
        return image.operations()
                .openOn(broker.id())
                .filter(operation -> operation.getKind() == OperationKind.MAINTENANCE
                        || (operation.getState() == OperationState.RUNNING
                                && operation.hasReplacement()
                                && image.broker(operation.getReplacement())
                                        .map(Broker::isUnfenced)
                                        .orElse(false)))
                .isPresent();
    }

    /** Of a broker that is fenced. */
    public long overFromMs(Broker broker) {
        Absence absence = broker.absence();
        long joinedByMs = absence.seenMs() == 0 ? 0 : absence.seenMs() + Math.min(JOIN_MS, ms);
        return Math.max(absence.awaySinceMs() + ms, joinedByMs);
    }
}
