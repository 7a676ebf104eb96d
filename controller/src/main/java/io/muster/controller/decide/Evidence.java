package io.muster.controller.decide;

import io.muster.controller.placement.rules.Blocker;
import io.muster.controller.placement.rules.RecentFailures;
import io.muster.metadata.image.MetadataImage;
import io.muster.metadata.image.PartitionState;
import io.muster.rpc.v1.BrokerPace;
import io.muster.rpc.v1.NeverServed;
import io.muster.rpc.v1.RolloutStatus;
import java.util.List;
import java.util.Optional;

/**
 * What brokers currently confirm, as opposed to what the log lists. Decisions about data rest on it.
 *
 * <p>A replica without a report raises no alarm at first, but never counts as a copy in a decision.
 */
public interface Evidence {
    /** Believes the log; for forecasts, whose brokers are hypothetical. */
    Evidence ASSUMED = assuming(RecentFailures.NONE);

    /** Believes the log, apart from these failures. */
    static Evidence assuming(RecentFailures failures) {
        return new Evidence() {
            @Override
            public boolean isResponding(int broker) {
                return true;
            }

            @Override
            public boolean confirmsCopy(PartitionState partition, int broker) {
                return true;
            }

            @Override
            public RecentFailures recentFailures() {
                return failures;
            }
        };
    }

    /** True if the broker has a session with this controller, and has sent a heartbeat within the lease duration. It may be fenced. */
    boolean isResponding(int broker);

    /**
     * True if the broker is responding and reports that its application has the data of this replica. For a broker of a release without
     * status reports, responding is enough. It is meaningful only for a ready replica: the broker may not have seen a new one yet.
     */
    boolean confirmsCopy(PartitionState partition, int broker);

    /** True if the replica counts as a copy: it is ready, and its broker is not fenced and confirms it. */
    default boolean isCopy(MetadataImage image, PartitionState partition, int broker) {
        return partition.isReady(broker) && Blocker.runs(image, broker) && confirmsCopy(partition, broker);
    }

    /** How fast the broker can take and give up work; the default instance if it has not said. */
    default BrokerPace pace(int broker) {
        return BrokerPace.getDefaultInstance();
    }

    /** How many releases of the resource the broker has acknowledged in the last few tens of milliseconds. */
    default int recentReleases(int broker, long resourceId) {
        return 0;
    }

    /** For how long the owner has reported that it is releasing the partition; 0 if unknown. */
    default long releasingMs(PartitionState partition) {
        return 0;
    }

    /** True if the old owner has reported that its guarded actions have ended, and that it has time for another release. */
    default boolean hasTurnEnded(PartitionState handedOver) {
        return false;
    }

    /** The resources that a responding broker has failed to lead, and has not served since it started. */
    default List<NeverServed> neverServed(int broker) {
        return List.of();
    }

    /** The rollout gate of a responding broker, if a failure has closed it. */
    default Optional<RolloutStatus> failedGate(int broker) {
        return Optional.empty();
    }

    default Owners owners() {
        return Owners.NONE;
    }

    /** What has recently failed or stalled. */
    default RecentFailures recentFailures() {
        return RecentFailures.NONE;
    }

    /** How long the actions of a partition may take that its leader offers to balancing; 0 if unknown. */
    default long actionLimitMs(PartitionState partition) {
        return 0;
    }
}
