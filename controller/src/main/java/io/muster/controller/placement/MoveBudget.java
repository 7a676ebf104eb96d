package io.muster.controller.placement;

import io.muster.controller.placement.rules.Blocker;
import io.muster.controller.placement.rules.BrokerIndex;
import io.muster.controller.placement.rules.Colocation;
import io.muster.controller.placement.rules.RecentFailures;
import io.muster.metadata.image.MetadataImage;
import io.muster.metadata.image.PartitionState;
import java.util.Arrays;
import java.util.PrimitiveIterator;
import java.util.function.IntUnaryOperator;
import java.util.stream.IntStream;

/**
 * How many more moves may begin now, in the cluster and for each broker. A move counts only against its own {@link MovePriority} and the lower
 * ones. So a repair never waits for balance, and no partial copy is discarded to make room for it.
 *
 * <p>A move that cannot progress must not keep others from starting. So a {@linkplain Blocker blocked} move holds no budget, nor does one that
 * waits for a long guarded action or callback. Moves to a broker that cannot prepare them, and those of leaderless durable partitions, have limits of
 * their own. Not thread-safe; lives for one decision.
 */
public final class MoveBudget {
    private static final int PRIORITIES = MovePriority.values().length;
    private static final int REPAIR = MovePriority.REPAIR.ordinal();
    private static final int BALANCE = MovePriority.BALANCE.ordinal();
    private static final IntUnaryOperator NO_LIMIT = broker -> Integer.MAX_VALUE;

    /** From this size on, one target does not get the last place for repairs: copies to other brokers show whether it hangs. */
    private static final int SHARED_FROM = 10;

    private final MetadataImage image;
    private final BrokerIndex brokers;
    private final int perBroker;
    /** Moves that each broker takes part in, by priority and broker index. */
    private final int[][] busy;
    /** Moves whose replica each broker, by its index, cannot prepare. */
    private final int[] stalled;

    /** Repairs in progress, by the index of their target. */
    private final int[] repairs;

    private final int all;

    /** By priority. */
    private final int[] room = new int[PRIORITIES];

    private final boolean limitsHandOvers;
    /** Less than unlimited only {@link #within} tighter limits. */
    private int handOversLeft = Integer.MAX_VALUE;

    private int priority = BALANCE;
    private int roomWithoutLeader;
    private IntUnaryOperator tighter = NO_LIMIT;
    /** Moves that {@link #tighter} has refused. */
    private int refused;

    public MoveBudget(MetadataImage image, BrokerIndex brokers, AllocationLimits limits) {
        this.all = limits.movesInFlightMax();
        this.limitsHandOvers = limits.limitsHandOvers();
        this.image = image;
        this.roomWithoutLeader = all;
        this.brokers = brokers;
        Arrays.fill(room, all);
        this.stalled = new int[brokers.size()];
        this.repairs = new int[brokers.size()];
        this.perBroker = limits.movesPerBrokerMax();
        this.busy = new int[PRIORITIES][brokers.size()];
    }

    /** What the moves of {@code image} leave. */
    public static MoveBudget left(MetadataImage image, BrokerIndex brokers, AllocationLimits limits) {
        MoveBudget budget = new MoveBudget(image, brokers, limits);
        image.sets().unsettled().forEachRemaining((int slot) -> budget.count(image.partitionAt(slot)));
        return budget;
    }

    /** The number of moves and hand-overs that hold a place in the budget of the cluster. */
    public static int used(MetadataImage image, RecentFailures recentFailures) {
        int used = 0;
        PrimitiveIterator.OfInt slots = image.sets().unsettled();
        while (slots.hasNext()) {
            PartitionState state = image.partitionAt(slots.nextInt());
            boolean isStalled = stalledTarget(image, state, recentFailures) != PartitionState.NONE;
            used += isIdle(state) || isStalled || awaitsOwner(image, state, recentFailures) ? 0 : 1;
        }
        return used;
    }

    /** True if its move only waits for the owner's consent or its running work. A co-located partition waits with its anchor. */
    public static boolean awaitsOwner(MetadataImage image, PartitionState state, RecentFailures recentFailures) {
        if (state.isHandingOver()) {
            return recentFailures.busy().contains(state.slot());
        }
        if (recentFailures.awaitingOwner().isEmpty()) {
            return false;
        }
        PartitionState anchor = Colocation.anchor(image, state);
        boolean isCopied = (state.addingMask() & ~state.readyMask()) == 0;
        return recentFailures.awaitingOwner().contains(state.slot())
                || (anchor != null && isCopied && recentFailures.awaitingOwner().contains(anchor.slot()));
    }

    /** True for a durable partition that nobody leads or releases. */
    private static boolean isIdle(PartitionState state) {
        return state.leader() == PartitionState.NONE
                && !state.isHandingOver()
                && state.resource().isDurable();
    }

    /** False if no move of this partition may begin, however much room there is. */
    public boolean admits(PartitionState state) {
        return !isIdle(state) || (roomWithoutLeader > 0 && !Blocker.blocksMoves(image, state));
    }

    /** Counts a move or a hand-over that is in progress. */
    public void count(PartitionState state) {
        if (isIdle(state)) {
            roomWithoutLeader -= state.isMoving() && !Blocker.blocksMoves(image, state) ? 1 : 0;
        } else if ((state.isMoving() || state.isHandingOver())
                && !awaitsOwner(image, state, brokers.recentFailures())) {
            int stalledOn = brokers.indexOf(stalledTarget(image, state, brokers.recentFailures()));
            if (stalledOn >= 0) {
                stalled[stalledOn]++;
            } else {
                MovePriority urgency = MovePriority.of(state, brokers);
                int[] targets = state.brokersIn(state.addingMask() & ~state.readyMask());
                if (urgency == MovePriority.REPAIR && targets.length > 0 && !countRepair(brokers.indexOf(targets[0]))) {
                    urgency = MovePriority.DRAIN; // it began as another kind of move, and leaves the last place free
                }
                // The limit for each broker is one of copies. A finished copy may wait long for the other replicas.
                int[] copying = state.brokersIn(targets.length == 0 ? 0 : state.addingMask() | state.removingMask());
                use(
                        urgency.ordinal(),
                        Arrays.stream(copying).map(brokers::indexOf).toArray());
            }
        }
    }

    /** Returns false if the target has all the places that it may have. */
    private boolean countRepair(int target) {
        if (target < 0) {
            return true;
        }
        boolean hadRoom = hasRoomForRepair(target);
        repairs[target]++;
        return hadRoom;
    }

    private boolean hasRoomForRepair(int target) {
        return all < SHARED_FROM || repairs[target] < all - 1;
    }

    private void use(int from, int... participants) {
        for (int p = from; p < PRIORITIES; p++) {
            room[p]--;
            for (int b : participants) {
                if (b >= 0) {
                    busy[p][b]++;
                }
            }
        }
    }

    /** A broker that cannot copy the replica that the move waits for; {@link PartitionState#NONE} if there is none. */
    private static int stalledTarget(MetadataImage image, PartitionState state, RecentFailures recentFailures) {
        for (int i = 0; i < state.replicaCount(); i++) {
            int id = state.replica(i);
            if (state.isAdding(id)
                    && !state.isReady(id)
                    && (recentFailures.stall(state, id) != null || !Blocker.runs(image, id))) {
                return id;
            }
        }
        return PartitionState.NONE;
    }

    /** The moves that begin from now on have this priority. */
    public void planFor(MovePriority next) {
        priority = next.ordinal();
    }

    /** False if the broker, by its index, gets no further replica: too many are stalled on it, or it is avoided and the move is optional. */
    public boolean accepts(int broker) {
        return accepts(broker, false);
    }

    private boolean accepts(int broker, boolean isRetry) {
        return stalled[broker] < Math.min(all, perBroker)
                && (priority != REPAIR || hasRoomForRepair(broker))
                && (priority != BALANCE || isRetry || brokers.recentFailures().admitsOptionalWork(brokers.id(broker)));
    }

    /**
     * Runs the {@code planning} of balance under tighter limits.
     *
     * @param most how many moves and hand-overs it may begin
     * @param ofBroker by broker id, the most moves that the broker may take part in at once
     */
    public void within(int most, IntUnaryOperator ofBroker, Runnable planning) {
        priority = BALANCE;
        int setAside = room[BALANCE] > most ? room[BALANCE] - most : 0;
        room[BALANCE] -= setAside;
        tighter = ofBroker;
        handOversLeft = most;
        planning.run();
        tighter = NO_LIMIT;
        handOversLeft = Integer.MAX_VALUE;
        room[BALANCE] += setAside + refused;
        refused = 0;
    }

    /** True if each of these brokers, by id, takes part in fewer moves than its limit. */
    private boolean areBelow(int[] ids, IntUnaryOperator limit) {
        return Arrays.stream(ids)
                .allMatch(id -> brokers.indexOf(id) < 0 || busy[priority][brokers.indexOf(id)] < limit.applyAsInt(id));
    }

    public int limit() {
        return all;
    }

    /** How many more may begin. */
    public int room() {
        return room[priority];
    }

    /** False when nothing more may begin. */
    public boolean hasRoom() {
        return room[priority] > 0;
    }

    /** False when no more hand-overs without a move may begin. Unless an operator has set the limit, they only keep moves waiting. */
    public boolean hasRoomForHandOver() {
        return limitsHandOvers ? hasRoom() : handOversLeft > 0;
    }

    /** A hand-over without a move begins. */
    public void take() {
        handOversLeft--;
        use(priority);
    }

    /** True if these brokers, by id, may take part in a move of the partition. An avoided one may receive the partition of its retry. */
    public boolean allows(PartitionState state, int[] sources, int[] destinations) {
        int retried = brokers.recentFailures().retry(state);
        return Arrays.stream(destinations).allMatch(id -> accepts(brokers.indexOf(id), id == retried))
                && areBelow(sources, id -> perBroker)
                && areBelow(destinations, id -> perBroker);
    }

    /** Charges a move between these brokers, by id. Returns false if it must not start. */
    public boolean take(PartitionState state, int[] sources, int[] destinations) {
        if (!areBelow(sources, tighter) || !areBelow(destinations, tighter)) {
            // It uses up room for now. Otherwise the planner would go on through every move that evenness wants.
            room[BALANCE]--;
            refused++;
            return false;
        }
        if (!hasRoom() || !admits(state) || !allows(state, sources, destinations)) {
            return false;
        }
        Arrays.stream(destinations).forEach(id -> repairs[brokers.indexOf(id)] += priority == REPAIR ? 1 : 0);
        // A move off a broker that takes no work counts as a drain once it has begun.
        boolean drains = Arrays.stream(sources)
                .map(brokers::indexOf)
                .anyMatch(b -> b >= 0 && MovePriority.takesNoWork(brokers, b));
        use(
                drains ? Math.min(priority, MovePriority.DRAIN.ordinal()) : priority,
                IntStream.concat(IntStream.of(sources), IntStream.of(destinations))
                        .map(brokers::indexOf)
                        .toArray());
        return true;
    }
}
