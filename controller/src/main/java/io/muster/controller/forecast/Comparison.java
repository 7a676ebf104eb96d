package io.muster.controller.forecast;

import io.muster.controller.decide.DecisionContext;
import io.muster.controller.decide.Sentences;
import io.muster.controller.decide.operation.OperationProgress;
import io.muster.controller.placement.election.Dormancy;
import io.muster.controller.placement.rules.Candidacies;
import io.muster.controller.placement.rules.FinalReplicas;
import io.muster.log.v1.OperationKind;
import io.muster.log.v1.OperationRecord;
import io.muster.metadata.image.MetadataImage;
import io.muster.metadata.image.PartitionState;
import io.muster.metadata.image.resource.Resource;
import io.muster.rpc.v1.BrokerLoad;
import io.muster.rpc.v1.ForecastReply;
import io.muster.rpc.v1.OperationInfo;
import io.muster.rpc.v1.ReplicaMove;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.PrimitiveIterator;
import java.util.TreeSet;
import java.util.function.Predicate;

/**
 * Compares the cluster before and after a change. Saved plans are checked against the text of the problems, so the client's {@code Plan}
 * must know every rewording, including those of an operation's wait reason. Not thread-safe.
 */
final class Comparison {
    private static final int MOVES_TOLD = 1_000;
    private static final int PARTITIONS_NAMED = 10;

    private final MetadataImage before;
    private final MetadataImage after;
    private final DecisionContext context;
    private final ForecastReply.Builder reply = ForecastReply.newBuilder();

    Comparison(MetadataImage before, MetadataImage after, DecisionContext context) {
        this.before = before;
        this.after = after;
        this.context = context;
    }

    ForecastReply.Builder reply() {
        for (Resource resource : after.resources()) {
            before.resource(resource.id()).ifPresent(old -> compare(old, resource));
        }
        addLoads();
        addUnfinished();
        addPartitions(after.sets().leaderless(), "no leader", Comparison::isUnled);
        addPartitions(after.sets().notReady(), "fewer ready replicas than configured", Comparison::isShort);
        return reply.setOffset(before.nextOffset());
    }

    /** Without a quorum nothing is decided, so every replica stays and nothing fails over. */
    ForecastReply.Builder replyWithoutQuorum() {
        addLoads();
        reply.getBrokersBuilderList()
                .forEach(load -> load.setReplicasAfter(load.getReplicasBefore()).clearLeadersAfter());
        return reply.setOffset(before.nextOffset());
    }

    private void compare(Resource former, Resource resource) {
        Map<Integer, Integer> gains = new HashMap<>();
        int partitions = Math.min(former.partitions(), resource.partitions());
        for (int p = 0; p < partitions; p++) {
            PartitionState was = before.partitionAt(former.slotOf(p));
            PartitionState is = after.partitionAt(resource.slotOf(p));
            if (was.leader() != is.leader() && was.leader() != PartitionState.NONE && !isUnled(is)) {
                reply.setLeaderChanges(reply.getLeaderChanges() + 1);
            }
            if (Dormancy.isDormant(after, is) && Candidacies.isElection(after, resource)) {
                continue; // its replica is a placeholder on a broker that has not entered
            }
            int[] old = FinalReplicas.of(was);
            int[] now = FinalReplicas.of(is);
            int[] from = without(old, now);
            int[] to = without(now, old);
            for (int i = 0; i < Math.max(from.length, to.length); i++) {
                int source = i < from.length ? from[i] : PartitionState.NONE;
                int target = i < to.length ? to[i] : PartitionState.NONE;
                gains.merge(source, -1, Integer::sum);
                gains.merge(target, 1, Integer::sum);
                add(resource, p, source, target);
            }
        }
        // Whatever moves between two placements, each broker gets at least as many as it has more.
        int least = gains.values().stream().mapToInt(gain -> Math.max(0, gain)).sum();
        reply.setLeastMoves(reply.getLeastMoves() + least);
    }

    private static int[] without(int[] ids, int[] others) {
        return Arrays.stream(ids)
                .filter(id -> Arrays.stream(others).noneMatch(other -> other == id))
                .toArray();
    }

    private void add(Resource resource, int partition, int from, int to) {
        reply.setMoveCount(reply.getMoveCount() + 1);
        if (reply.getMovesCount() < MOVES_TOLD) {
            reply.addMoves(ReplicaMove.newBuilder()
                    .setResource(resource.name())
                    .setPartition(partition)
                    .setFrom(from)
                    .setTo(to));
        }
    }

    private void addLoads() {
        TreeSet<Integer> ids = new TreeSet<>();
        before.brokers().forEach(broker -> ids.add(broker.id()));
        after.brokers().forEach(broker -> ids.add(broker.id()));
        for (int id : ids) {
            reply.addBrokers(BrokerLoad.newBuilder()
                    .setId(id)
                    .setReplicasBefore(before.work(id).replicas())
                    .setReplicasAfter(after.work(id).replicas())
                    .setLeadersBefore(before.work(id).leaders())
                    .setLeadersAfter(after.work(id).leaders()));
        }
    }

    /** Operations that would not reach their end. */
    private void addUnfinished() {
        for (OperationRecord operation : after.operations().open()) {
            OperationInfo info = OperationProgress.of(after, operation, context);
            int stays = OperationProgress.left(after, operation) - info.getStaying();
            if (info.getStaying() > 0) {
                reply.addProblems(Sentences.count(info.getStaying(), "leadership")
                        + " would stay, because no other broker can lead these partitions.");
            }
            if (stays > 0 && operation.getKind() != OperationKind.MAINTENANCE) {
                boolean isSupposed =
                        before.operations().find(operation.getOperationId()).isEmpty();
                reply.addProblems((isSupposed ? "The operation" : "Operation " + operation.getOperationId())
                        + " would not complete, with " + Sentences.count(stays, "replica") + " left. "
                        + info.getWaitsFor() + ".");
            }
        }
    }

    /**
     * Names partitions that would be worse off than now.
     *
     * @param isWorse true if something is wrong with the partition; what is wrong already is left out
     */
    private void addPartitions(PrimitiveIterator.OfInt slots, String what, Predicate<PartitionState> isWorse) {
        List<String> named = new ArrayList<>();
        int count = 0;
        while (slots.hasNext()) {
            PartitionState state = after.partitionAt(slots.nextInt());
            boolean isSoNow = before.partition(state.resource().id(), state.partition())
                    .filter(isWorse)
                    .isPresent();
            if (isWorse.test(state) && !isSoNow && ++count <= PARTITIONS_NAMED) {
                named.add(state.name());
            }
        }
        if (count > 0) {
            reply.addProblems(Sentences.some(named, count) + " would have " + what + ".");
        }
    }

    private static boolean isUnled(PartitionState state) {
        return state.leader() == PartitionState.NONE && !state.isHandingOver();
    }

    private static boolean isShort(PartitionState state) {
        return state.readyCount() < state.resource().replicationFactor() && !isUnled(state);
    }
}
