package io.muster.controller.decide.handover;

import io.muster.controller.decide.Sentences;
import io.muster.controller.placement.rules.BrokerIndex;
import io.muster.metadata.image.MetadataImage;
import io.muster.metadata.image.PartitionState;
import java.util.HashMap;
import java.util.Map;
import java.util.PrimitiveIterator;
import org.jspecify.annotations.Nullable;

/**
 * Lets unserved partitions take the place of stateless standbys on full brokers. Balance restores the standbys when there is room again.
 * Not thread-safe; lives for one decision.
 */
final class StandbyEviction {
    private final PartitionTransitions transitions;
    private final MetadataImage image;
    private final BrokerIndex brokers;
    /** The full brokers that may have a standby left, by index. */
    private final Map<Integer, Standbys> candidates = new HashMap<>();

    private int evicted;

    StandbyEviction(PartitionTransitions transitions) {
        this.transitions = transitions;
        this.image = transitions.image();
        this.brokers = transitions.brokers();
    }

    /** Call it after all free room has been used. False if the decision is full before it is done. */
    boolean run() {
        for (int b = 0; b < brokers.size(); b++) {
            if (brokers.isFull(b) && brokers.isLive(b)) {
                candidates.put(b, new Standbys(brokers.id(b)));
            }
        }
        PrimitiveIterator.OfInt leaderless = image.sets().leaderless();
        while (leaderless.hasNext() && !candidates.isEmpty()) {
            if (transitions.isFull()) {
                return false;
            }
            PartitionState state = transitions.now(leaderless.nextInt());
            if (transitions.grants().awaitsAdoption(state)) {
                place(state);
            }
        }
        return true;
    }

    private void place(PartitionState state) {
        int host = transitions.elections().amongFull(state, b -> standbyOn(b) != null);
        PartitionState standby = standbyOn(brokers.indexOf(host));
        if (standby != null) {
            transitions.moves().drop(standby, host);
            transitions.grants().grantTo(state, host);
            evicted++;
        }
    }

    private @Nullable PartitionState standbyOn(int broker) {
        Standbys standbys = candidates.get(broker);
        PartitionState standby = standbys == null ? null : standbys.peek();
        if (standby == null) {
            candidates.remove(broker);
        }
        return standby;
    }

    /** For the history; empty if no standby was dropped. */
    String summary() {
        return evicted == 0 ? "" : Sentences.count(evicted, "standby replica") + " dropped to make room";
    }

    /** One pass over the replicas of a broker. */
    private final class Standbys {
        private final int id;
        private final PrimitiveIterator.OfInt slots;
        private int slot = -1;

        Standbys(int id) {
            this.id = id;
            this.slots = image.work(id).iterator();
        }

        @Nullable
        PartitionState peek() {
            while (slot < 0 || !isExpendable(transitions.now(slot))) {
                if (!slots.hasNext()) {
                    return null;
                }
                slot = slots.nextInt();
            }
            return transitions.now(slot);
        }

        private boolean isExpendable(PartitionState state) {
            return !state.resource().isDurable()
                    && state.leader() != id
                    && state.hasReplica(id)
                    && brokers.isLiveId(state.leader())
                    && !state.isMoving()
                    && !image.sets().isPinned(state.slot());
        }
    }
}
