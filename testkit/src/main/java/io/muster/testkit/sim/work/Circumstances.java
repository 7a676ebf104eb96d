package io.muster.testkit.sim.work;

import com.google.protobuf.Message;
import io.muster.log.v1.Cause;
import io.muster.log.v1.CauseKind;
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

    /** True if the batch says that it gives the partition to a replica that is not known to have the data. */
    static boolean isUncleanElection(Applied applied, PartitionState before, PartitionState after) {
        Cause cause = applied.batch().getCause();
        boolean byOperator = !cause.getRequestId().isEmpty() || cause.getKind() == CauseKind.OPERATOR;
        return cause.getSentence().contains("unclean election")
                && ((after.leader() != PartitionState.NONE && !before.isComplete(after.leader()))
                        || (byOperator && !Arrays.equals(before.readyBrokers(), after.readyBrokers())));
    }

    /** True if an operator has explicitly accepted that this change of a partition loses writes. */
    boolean acceptsLoss(Applied applied, PartitionState before, PartitionState after) {
        boolean isRequested = request instanceof ElectLeaderRequest election && election.getUnclean();
        if (Generation.isUnconfirmed(before, applied.offset())
                && (isRequested || request instanceof ReassignPartitionRequest)) {
            return true;
        }
        return isUncleanElection(applied, before, after)
                && (isRequested
                        || after.resource().policy().failures().getUncleanElection()
                        || Arrays.stream(before.replicas())
                                .anyMatch(id -> isGivenUp(applied.before(), id) || isGivenUp(applied.after(), id)));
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
