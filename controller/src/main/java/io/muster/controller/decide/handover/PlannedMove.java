package io.muster.controller.decide.handover;

import io.muster.metadata.image.PartitionEdit;
import io.muster.metadata.image.PartitionState;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.Deque;
import java.util.List;

/** Begins the move of a partition to given brokers. Stateless. */
public final class PlannedMove {
    private PlannedMove() {}

    /**
     * The partition with its replicas on the way to {@code wanted}, preferred first. Each broker that comes is to take the place of one
     * that goes, so these stand where the new ones are wanted. If the number of replicas has just been changed, one may come to an empty
     * place, or go without a successor.
     */
    public static PartitionState to(PartitionState state, List<Integer> wanted) {
        Deque<Integer> going =
                new ArrayDeque<>(Arrays.stream(state.replicas()).boxed().toList());
        going.removeAll(wanted);
        List<Integer> coming = new ArrayList<>();
        List<Integer> places = new ArrayList<>();
        for (int id : wanted) {
            if (state.hasReplica(id)) {
                places.add(id);
            } else {
                coming.add(id);
                if (!going.isEmpty()) {
                    places.add(going.removeFirst());
                }
            }
        }
        places.addAll(going);
        int[] order = places.stream().mapToInt(Integer::intValue).toArray();
        PartitionEdit edit = state.edit().replicas(order);
        for (int id : order) {
            if (!wanted.contains(id)) {
                edit.removing(id, true);
            }
        }
        coming.forEach(edit::addReplica);
        return edit.build();
    }

    /**
     * The partition as it was before its move, if none of the new replicas is ready and an old one is left. Otherwise the move cannot be
     * cancelled, and {@code state} is returned.
     */
    static PartitionState cancelled(PartitionState state) {
        int[] adding = state.brokersIn(state.addingMask());
        boolean waitsForAll = adding.length > 0 && (state.addingMask() & state.readyMask()) == 0;
        if (!waitsForAll || adding.length == state.replicaCount() || state.isHandingOver()) {
            return state;
        }
        PartitionEdit edit = state.edit();
        for (int id : state.brokersIn(state.removingMask())) {
            edit.removing(id, false);
        }
        for (int id : adding) {
            edit.dropReplica(id);
        }
        return edit.build();
    }
}
