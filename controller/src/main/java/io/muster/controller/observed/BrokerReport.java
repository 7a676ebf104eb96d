package io.muster.controller.observed;

import io.muster.client.status.RolloutGates;
import io.muster.metadata.image.MetadataImage;
import io.muster.rpc.v1.BrokerPace;
import io.muster.rpc.v1.BrokerVitals;
import io.muster.rpc.v1.Heartbeat;
import io.muster.rpc.v1.NeverServed;
import io.muster.rpc.v1.StatusUpdate;
import java.util.List;
import java.util.OptionalLong;
import java.util.concurrent.TimeUnit;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * Everything that one broker has reported in one session. Immutable.
 *
 * @param heardNs the arrival of its last heartbeat
 * @param offset the conditions describe every assignment below this offset; 0 until the first report is complete
 * @param leaseLostNs since when it has had no usable lease; empty while it has one
 */
public record BrokerReport(
        long brokerEpoch,
        long heardNs,
        long offset,
        OptionalLong leaseLostNs,
        @Nullable BrokerVitals vitals,
        BrokerPace pace,
        ReleaseRate releases,
        BrokerConditions conditions,
        ReplicaProgress progress,
        RolloutReport rollout) {
    /** A broker's image may still have this many partitions, and a hundredth as many resources, that the controller has deleted. */
    private static final int DELETED_PARTITIONS_MAX = 4_000_000;

    /** The report of a session before its first heartbeat. */
    public static BrokerReport empty(long brokerEpoch, long nowNs) {
        return new BrokerReport(
                brokerEpoch,
                nowNs,
                0,
                OptionalLong.empty(),
                null,
                BrokerPace.getDefaultInstance(),
                ReleaseRate.NONE,
                BrokerConditions.NONE,
                ReplicaProgress.NONE,
                RolloutReport.NONE);
    }

    /** This report with the changes of the next heartbeat. */
    public BrokerReport with(Heartbeat heartbeat, long nowNs) {
        StatusUpdate update = heartbeat.getStatus();
        OptionalLong lostNs = update.hasWithoutLeaseMs()
                ? OptionalLong.of(nowNs - TimeUnit.MILLISECONDS.toNanos(update.getWithoutLeaseMs()))
                : OptionalLong.empty();
        return new BrokerReport(
                brokerEpoch,
                nowNs,
                update.getOffset() > 0 ? update.getOffset() : offset,
                heartbeat.hasStatus() ? lostNs : leaseLostNs,
                update.hasVitals() ? update.getVitals() : vitals,
                update.hasPace() ? update.getPace() : pace,
                releases.plus(heartbeat.getReleasedList(), nowNs),
                conditions.with(update.getReplicasList(), nowNs),
                progress.with(heartbeat, nowNs),
                rollout.with(heartbeat));
    }

    public List<NeverServed> neverServed() {
        return vitals == null ? List.of() : vitals.getNeverServedList();
    }

    /** The resources with which it may ask to be tried again. */
    List<NeverServed> retries() {
        List<NeverServed> ofGate = rollout.evidence().getRetriesList();
        return ofGate.isEmpty()
                ? neverServed()
                : Stream.concat(neverServed().stream(), ofGate.stream()).toList();
    }

    /** True if its next renewal must say how its failures are judged, or whether its rollout gate may open. */
    public boolean awaitsVerdict() {
        return !neverServed().isEmpty()
                || !rollout.failures().isEmpty()
                || !rollout.pending().isEmpty()
                || (vitals != null && !RolloutGates.isOpen(vitals.getRollout()));
    }

    /** False if it lists far more than the cluster has; the session must end, so that the controller's memory stays bounded. */
    public boolean fits(MetadataImage image) {
        return conditions.size() <= image.partitionCount() + DELETED_PARTITIONS_MAX
                && conditions.byResource().size() <= image.resourceCount() + DELETED_PARTITIONS_MAX / 100;
    }
}
