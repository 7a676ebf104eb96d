package io.muster.controller.placement;

import io.muster.log.v1.StateKind;
import io.muster.metadata.image.MetadataImage;
import io.muster.metadata.image.PartitionState;
import java.util.PrimitiveIterator;
import java.util.Set;
import java.util.function.IntUnaryOperator;

/**
 * How many more moves may begin now, in the cluster and for each broker. A move that cannot progress must not keep others from
 * beginning. So a {@linkplain Blocker blocked} move holds no budget, and two other kinds have limits of their own: the moves to a broker
 * that cannot prepare them, and those of durable partitions without a leader, which most applications cannot copy. Not thread-safe; lives
 * for one decision.
 */
public final class MoveBudget {
    private static final IntUnaryOperator NO_LIMIT = broker -> Integer.MAX_VALUE;

    private final MetadataImage image;
    private final BrokerIndex brokers;
    private final int perBroker;
    /** Moves that each broker, by its index, takes part in. */
    private final int[] busy;
    /** Moves whose replica each broker, by its index, cannot prepare. */
    private final int[] stalled;

    private final int all;

    private int room;
    private int roomWithoutLeader;
    private IntUnaryOperator tighter = NO_LIMIT;
    /** Moves that {@link #tighter} has refused. */
    private int refused;

    /**
     * @param all most moves and planned hand-overs under way at once
     * @param perBroker most moves that one broker may take part in at once, as the one that gets or gives a replica
     */
    public MoveBudget(MetadataImage image, BrokerIndex brokers, int all, int perBroker) {
        this.image = image;
        this.roomWithoutLeader = all;
        this.brokers = brokers;
        this.room = all;
        this.all = all;
        this.stalled = new int[brokers.size()];
        this.perBroker = perBroker;
        this.busy = new int[brokers.size()];
    }

    /** What the moves of {@code image} leave, without a limit for each broker. */
    public static MoveBudget left(MetadataImage image, BrokerIndex brokers, int all, Set<FailingReplica> failing) {
        MoveBudget budget = new MoveBudget(image, brokers, all, Integer.MAX_VALUE);
        image.sets().unsettled().forEachRemaining((int slot) -> budget.count(image.partitionAt(slot), failing));
        return budget;
    }

    /** The number of moves and hand-overs that hold a place in the budget of the cluster. */
    public static int used(MetadataImage image, Set<FailingReplica> failing) {
        int used = 0;
        PrimitiveIterator.OfInt slots = image.sets().unsettled();
        while (slots.hasNext()) {
            PartitionState state = image.partitionAt(slots.nextInt());
            used += isIdle(state) || failingTarget(state, failing) != PartitionState.NONE ? 0 : 1;
        }
        return used;
    }

    /** True for a durable partition that nobody leads or releases. */
    private static boolean isIdle(PartitionState state) {
        return state.leader() == PartitionState.NONE
                && !state.isHandingOver()
                && state.resource().stateKind() == StateKind.STATE_DURABLE;
    }

    /** False if no move of this partition may begin, however much room there is. */
    public boolean admits(PartitionState state) {
        return !isIdle(state) || (roomWithoutLeader > 0 && !Blocker.blocksMoves(image, state));
    }

    /** Counts what is under way already. */
    public void count(PartitionState state, Set<FailingReplica> failing) {
        if (isIdle(state)) {
            roomWithoutLeader -= state.isMoving() && !Blocker.blocksMoves(image, state) ? 1 : 0;
        } else if (state.isMoving() || state.isHandingOver()) {
            int failingOn = brokers.indexOf(failingTarget(state, failing));
            if (failingOn >= 0) {
                stalled[failingOn]++;
                return;
            }
            room--;
            for (int i = 0; i < state.replicaCount(); i++) {
                int id = state.replica(i);
                int b = brokers.indexOf(id);
                if (b >= 0 && (state.isAdding(id) || state.isRemoving(id))) {
                    busy[b]++;
                }
            }
        }
    }

    /** A broker that cannot prepare the replica that the move waits for; {@link PartitionState#NONE} if there is none. */
    private static int failingTarget(PartitionState state, Set<FailingReplica> failing) {
        for (int i = 0; i < state.replicaCount() && !failing.isEmpty(); i++) {
            if (failing.contains(new FailingReplica(state.slot(), state.replica(i)))) {
                return state.replica(i);
            }
        }
        return PartitionState.NONE;
    }

    /** True if the broker, by its index, cannot prepare so many replicas that it gets no further one. */
    public boolean isStalled(int broker) {
        return stalled[broker] >= Math.min(all, perBroker);
    }

    /**
     * Runs {@code planning} under tighter limits.
     *
     * @param most how many moves and hand-overs it may begin
     * @param ofBroker by broker id, the most moves that the broker may take part in at once
     */
    public void within(int most, IntUnaryOperator ofBroker, Runnable planning) {
        int setAside = room > most ? room - most : 0;
        room -= setAside;
        tighter = ofBroker;
        planning.run();
        tighter = NO_LIMIT;
        room += setAside + refused;
        refused = 0;
    }

    private boolean isThrottled(int broker) {
        return broker >= 0 && busy[broker] >= tighter.applyAsInt(brokers.id(broker));
    }

    /** False when nothing more may begin. */
    public boolean hasRoom() {
        return room > 0;
    }

    /** Begins the move of a replica between two brokers, named by id, if there is room for it. */
    public boolean begin(PartitionState state, int from, int to) {
        return hasRoom() && admits(state) && take(brokers.indexOf(from), brokers.indexOf(to));
    }

    /** A hand-over without a move begins. */
    public void take() {
        room--;
    }

    /**
     * A move begins, if both brokers may take part in one more.
     *
     * @param from index of the broker that gives a replica; {@link ReplicaMoves#NOBODY} if one is added
     */
    boolean take(int from, int to) {
        boolean isDrain = from >= 0 && brokers.use(from) == BrokerUse.LEAVING;
        if (!isDrain && (isThrottled(to) || isThrottled(from))) {
            // It uses up room for now. Otherwise the planner would go on through every move that evenness wants.
            room--;
            refused++;
            return false;
        }
        if (isStalled(to) || busy[to] >= perBroker || (from >= 0 && busy[from] >= perBroker)) {
            return false;
        }
        busy[to]++;
        if (from >= 0) {
            busy[from]++;
        }
        room--;
        return true;
    }
}
