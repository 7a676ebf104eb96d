package io.muster.testkit.sim.work;

import com.google.protobuf.Message;
import io.muster.log.v1.OperationRecord;
import io.muster.metadata.image.Applied;
import io.muster.metadata.image.Generation;
import io.muster.metadata.image.MetadataImage;
import io.muster.metadata.image.PartitionState;
import io.muster.rpc.v1.AlterResourceRequest;
import io.muster.rpc.v1.ElectLeaderRequest;
import io.muster.rpc.v1.ReassignPartitionRequest;
import java.util.Arrays;
import java.util.List;
import java.util.Set;
import java.util.stream.IntStream;
import org.jspecify.annotations.Nullable;

/**
 * What was true when a batch was decided, and is not in the log.
 *
 * @param request the operator's request; null for other decisions
 * @param silent the brokers from which no heartbeat had reached that controller for longer than a lease
 */
public record Circumstances(@Nullable Message request, Set<Integer> silent) {
    public static final Circumstances NONE = new Circumstances(null, Set.of());

    /** True if the partition is granted to a replica that was not complete, and no complete one remains. */
    static boolean isElectionWithoutReady(Applied applied, PartitionState before, PartitionState after) {
        return after.leaderEpoch() > before.leaderEpoch()
                && before.leaderEpoch() > 0
                && !Generation.isUnconfirmed(before, applied.offset())
                && !before.isComplete(after.leader())
                && Arrays.stream(before.readyBrokers()).noneMatch(after::isReady)
                && (before.isMissing(after.leader()) || isUnclean(applied, after));
    }

    private static boolean isUnclean(Applied applied, PartitionState state) {
        return applied.batch().getRecordsList().stream()
                .anyMatch(record -> record.getUncleanElection().getSlotsList().contains(state.slot()));
    }

    /** True if an operator has explicitly accepted that this change of a partition loses writes. */
    boolean acceptsLoss(Applied applied, PartitionState before, PartitionState after) {
        boolean isRequested = request instanceof ElectLeaderRequest election && election.getUnclean();
        if (Generation.isUnconfirmed(before, applied.offset())) {
            return isRequested;
        }
        return isElectionWithoutReady(applied, before, after)
                && isUnclean(applied, after)
                && (isRequested
                        || after.resource().policy().failures().getUncleanElection()
                        || Arrays.stream(before.replicas())
                                .anyMatch(id -> isGivenUp(applied.before(), id) || isGivenUp(applied.after(), id)));
    }

    /** True if an operator names the replicas of a restored partition. */
    boolean relocates(Applied applied, PartitionState before) {
        return request instanceof ReassignPartitionRequest && Generation.isUnconfirmed(before, applied.offset());
    }

    /** True if the broker is being removed with {@code --accept-loss}. */
    static boolean isGivenUp(MetadataImage image, int broker) {
        return image.operations()
                .openOn(broker)
                .filter(OperationRecord::getAcceptsLoss)
                .isPresent();
    }

    /** The restored partitions that the batch resumes with {@code --accept-loss}. */
    List<PartitionState> resumedWithLoss(Applied applied) {
        if (!(request instanceof AlterResourceRequest alter && alter.getAcceptLoss())) {
            return List.of();
        }
        MetadataImage image = applied.after();
        return image.resource(alter.getName()).stream()
                .flatMap(resource ->
                        IntStream.range(0, resource.partitions()).mapToObj(p -> image.partitionAt(resource.slotOf(p))))
                .filter(state -> Generation.isUnconfirmed(state, applied.offset()))
                .toList();
    }
}
