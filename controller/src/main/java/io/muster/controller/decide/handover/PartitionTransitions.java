package io.muster.controller.decide.handover;

import static io.muster.metadata.image.PartitionState.NONE;

import io.muster.controller.decide.Attribution;
import io.muster.controller.decide.DecisionContext;
import io.muster.controller.placement.Blocker;
import io.muster.controller.placement.BrokerIndex;
import io.muster.controller.placement.Evidence;
import io.muster.controller.placement.FinalReplicas;
import io.muster.controller.placement.LeaderChoice;
import io.muster.log.v1.OwnershipMode;
import io.muster.log.v1.Record;
import io.muster.log.v1.StateKind;
import io.muster.metadata.image.MetadataImage;
import io.muster.metadata.image.PartitionChanges;
import io.muster.metadata.image.PartitionEdit;
import io.muster.metadata.image.PartitionState;
import java.util.ArrayList;
import java.util.BitSet;
import java.util.List;
import java.util.PrimitiveIterator;
import java.util.function.IntPredicate;
import org.jspecify.annotations.Nullable;

/**
 * What a partition can do next on its way from owner to owner, and what one decision has changed so far.
 *
 * <p>A planned move is add → ready → revoke → released → grant → drop. Each step is in the log, so that whoever is the
 * controller goes on from where it stands. While a partition is releasing nobody is granted it (invariant 5). Not thread-safe;
 * lives for one decision.
 */
public final class PartitionTransitions {
    private final BrokerIndex brokers;
    private final PartitionChanges changes;
    private final MetadataImage image;
    private final DecisionContext context;
    private final LeaderChoice choice;
    private final Adoption adoption;
    private final Neighbourhood neighbours;
    private final LostCopies lostCopies;
    private final ChangeTally tally = new ChangeTally();
    private final BitSet parkedNow = new BitSet();
    private final BitSet releasedNow = new BitSet();
    private @Nullable NewestCopy newestCopy;

    public PartitionTransitions(MetadataImage image, DecisionContext context) {
        this.image = image;
        this.context = context;
        this.brokers = new BrokerIndex(image, context.rules());
        brokers.setSetbacks(context.evidence().setbacks());
        context.hold().excludeSilent(brokers);
        this.changes = new PartitionChanges(image);
        this.adoption = new Adoption(brokers, context.clockMs());
        this.neighbours = new Neighbourhood(image, changes);
        this.choice = new LeaderChoice(brokers, adoption, neighbours);
        this.lostCopies = new LostCopies(this, changes, choice, adoption);
    }

    /** The image that the decision began with. */
    MetadataImage image() {
        return image;
    }

    /** The changes that give up a copy of the data. */
    LostCopies lostCopies() {
        return lostCopies;
    }

    NewestCopy newestCopy() {
        if (newestCopy == null) {
            newestCopy = new NewestCopy(image, brokers, context);
        }
        return newestCopy;
    }

    public Evidence evidence() {
        return context.evidence();
    }

    /** The brokers, with what this decision changes about them. */
    public BrokerIndex brokers() {
        return brokers;
    }

    /** The partition at a slot, as it is after all changes so far. */
    public PartitionState now(int slot) {
        return changes.get(slot);
    }

    /** The partition that a co-located one goes with, after all changes so far; null if it is placed on its own. */
    public @Nullable PartitionState anchor(PartitionState state) {
        return neighbours.anchor(state);
    }

    /** Records a new state of a partition, as far as {@link LastCopy} and {@link EligibleReplicas} allow it. */
    public void put(PartitionState state) {
        changes.put(protect(state));
    }

    private PartitionState protect(PartitionState next) {
        PartitionState before = changes.get(next.slot());
        boolean isForbiddenGrant = next.leader() != NONE && next.leader() != before.leader() && isParked(next);
        PartitionState allowed = isForbiddenGrant ? next.edit().leader(NONE).build() : next;
        return EligibleReplicas.remember(image, before, LastCopy.protect(image, evidence(), before, allowed));
    }

    /** True if {@code after} keeps enough confirmed copies to drop the replicas that only {@code before} has. */
    public boolean allowsDrops(PartitionState before, PartitionState after) {
        return LastCopy.allowsDrops(image, evidence(), before, after);
    }

    /** The operations that the changes so far advance. */
    public Attribution attribution() {
        return new Attribution(image, image.operations().open().isEmpty() ? List.of() : changes.states());
    }

    /** Partitions that changed. */
    public int size() {
        return changes.size();
    }

    /** True when the rest has to wait for the next piece. */
    public boolean isFull() {
        return changes.bytesAtMost() >= context.pieceBytes();
    }

    /** Takes from a broker what it has of a partition. It leaves the ready set, unless it has the {@link LastCopy}. */
    void take(PartitionState state, int id, FormerOwner owner) {
        PartitionState s = state.hasReplica(id) ? lostCopies.after(owner, state, id) : state;
        if (s.isAdding(id) && !state.isAdding(id)) {
            return; // its broker is just registering, and must not be taken for the lost target of a move
        }
        PartitionState anchor = anchor(s);
        if (anchor != null && anchor.leader() == id) {
            take(anchor, id, owner); // first, for its next leader is to lead this one too
        }
        boolean leads = s.leader() == id;
        boolean releases = s.releasing() == id;
        boolean unreadies = s.isReady(id);
        if (!leads && !releases && !unreadies && s.target() != id && !s.isMoving()) {
            return;
        }
        PartitionEdit edit = s.edit();
        if (unreadies) {
            edit.ready(id, false);
        }
        boolean declined = owner == FormerOwner.PROVED_DEAD && s.resource().declinesProofOfDeath();
        if (leads) {
            count(id, -1);
            boolean waits = declined
                    || (owner == FormerOwner.MAY_STILL_ACT && s.resource().ownership() != OwnershipMode.TOKEN_FENCED);
            if (waits) {
                revoke(s, edit, NONE);
            } else {
                grant(s, edit.releasing(NONE), id);
            }
        } else if (releases && owner != FormerOwner.MAY_STILL_ACT && !declined) {
            grant(s, edit.releasing(NONE), id);
        } else if (s.target() == id) {
            edit.target(choose(s, id));
        }
        settle(edit.build());
    }

    /** Takes leadership back so that {@code target} can have it next, or whoever is best if that is {@link PartitionState#NONE}. */
    public void revoke(PartitionState s, int target) {
        count(s.leader(), -1);
        put(revoke(s, s.edit(), target).build());
    }

    /** True if a broker that may lead can follow the partition's leader, at once or when it is ready. */
    public boolean hasSuccessor(PartitionState s) {
        return choice.readyAndFree(s, s.leader()) != NONE || choice.successor(s, s.leader()) != NONE;
    }

    /**
     * The leader wants to leave. A ready replica gets the partition at once. An exclusive partition has none: another broker
     * becomes one first, so that nobody waits while it warms up; {@link #settle} goes on when it is ready. A replica that is
     * being made ready already is waited for, too.
     */
    void handOver(PartitionState state) {
        PartitionState anchor = anchor(state);
        if (anchor != null && anchor.leader() == state.leader() && !anchor.isMoving()) {
            handOver(anchor);
        }
        // A replica that was being added for a move that has lost its goal would be one too many beside a new one.
        PartitionState s = withoutLostTargets(state);
        int leader = s.leader();
        int next = choice.successor(s, leader);
        if (choice.ready(s, leader) != NONE || next == NONE) {
            revoke(s, NONE);
        } else if (!s.hasReplica(next) && !s.isMoving()) {
            tally.preparing();
            brokers.addReplica(brokers.indexOf(next), 1);
            settle(s.edit().addReplica(next).removing(leader, true).build());
        }
    }

    private PartitionEdit revoke(PartitionState s, PartitionEdit edit, int target) {
        tally.revoked();
        int next = target != NONE ? target : choose(s, s.leader());
        int index = brokers.indexOf(next);
        if (index >= 0) {
            // Counted now, so that the partitions of one decision spread; what is granted later is not counted twice.
            brokers.addLeader(index, 1);
        }
        return edit.leader(NONE).releasing(s.leader()).target(next);
    }

    /** Takes leadership back and gives it to nobody until the partition is released. */
    public void park(PartitionState s) {
        parkedNow.set(s.slot());
        releasedNow.clear(s.slot());
        if (s.leader() == NONE) {
            put(s.edit().target(NONE).build());
        } else {
            count(s.leader(), -1);
            put(s.edit().leader(NONE).releasing(s.leader()).target(NONE).build());
        }
    }

    /** Lets a parked partition be led again: grants it if it can be. */
    public void unpark(PartitionState s) {
        releasedNow.set(s.slot());
        parkedNow.clear(s.slot());
        if (!s.isHandingOver()) {
            grantLeaderless(s, true);
        }
    }

    boolean isParked(PartitionState s) {
        return s.resource().isPaused()
                || parkedNow.get(s.slot())
                || (image.isParked(s.slot()) && !releasedNow.get(s.slot()));
    }

    /** A partition as it is now; null if there is none. */
    @Nullable
    public PartitionState partition(long resourceId, int partition) {
        PartitionState state = image.partition(resourceId, partition).orElse(null);
        return state == null ? null : changes.get(state.slot());
    }

    /** The last owner has released, or its lease is over: grants to the target, or to who can lead instead. */
    void released(PartitionState s) {
        settle(grant(s, s.edit().releasing(NONE), s.releasing()).build());
    }

    /**
     * Grants what nobody leads or releases, as of this decision; false if it is full before all was looked at.
     *
     * @param unreadyToo also to replicas that live and are not ready
     */
    public boolean grantLeaderless(boolean unreadyToo) {
        PrimitiveIterator.OfInt leaderless = image.sets().leaderless();
        while (leaderless.hasNext()) {
            if (isFull()) {
                return false;
            }
            PartitionState state = changes.get(leaderless.nextInt());
            if (state.leader() == NONE && !state.isHandingOver()) {
                grantLeaderless(state, unreadyToo);
            }
        }
        return true;
    }

    /** Grants a partition that nobody leads or releases. True if somebody can lead it. */
    boolean grantLeaderless(PartitionState s, boolean unreadyToo) {
        if (isParked(s)) {
            return false;
        }
        PartitionState anchor = anchor(s);
        if (anchor != null && anchor.leader() == NONE && !anchor.isHandingOver()) {
            grantLeaderless(anchor, unreadyToo);
        }
        Blocker blocker = Blocker.of(image, s);
        if (blocker == Blocker.UNCONFIRMED) {
            return grantRestored(s);
        }
        int next = choice.ready(s);
        if (next == NONE && (unreadyToo || noReplicaMayLead(s))) {
            next = choice.unready(s, NONE);
        }
        if (next == NONE) {
            next = unclean(s, NONE);
        }
        if (next == NONE && blocker == Blocker.NO_READY_REPLICA) {
            next = lostCopies.recover(s);
        }
        if (next == NONE) {
            return false;
        }
        settle(give(s, s.edit(), next).build());
        return true;
    }

    /** The ready set of a restored partition may be stale, so only a chosen copy leads, or one that the reports prove to be the newest. */
    private boolean grantRestored(PartitionState s) {
        int next = s.target();
        if (LastCopy.needsChoice(image, s)) {
            NewestCopy.Choice newest = newestCopy().afterRestore(s);
            next = newest.doubt().isEmpty() ? newest.broker() : NONE;
        }
        if (next == NONE || !brokers.mayLeadInNeed(s, next)) {
            return false;
        }
        grantTo(lostCopies.choose(s, next), next);
        return true;
    }

    /** Grants a partition that nobody leads or releases to {@code next}, unless it is paused or parked. */
    void grantTo(PartitionState s, int next) {
        if (!isParked(s)) {
            settle(give(s, s.edit(), next).build());
        }
    }

    /** The winner of an unclean election by policy. There is none during a fencing hold, because the data may be back soon. */
    int unclean(PartitionState s, int except) {
        return context.hold().isActive() ? NONE : choice.unclean(s, except);
    }

    private boolean noReplicaMayLead(PartitionState s) {
        for (int i = 0; i < s.replicaCount(); i++) {
            if (brokers.mayLead(s, s.replica(i))) {
                return false;
            }
        }
        return true;
    }

    private PartitionEdit grant(PartitionState s, PartitionEdit edit, int except) {
        if (isParked(s)) {
            return edit.leader(NONE).target(NONE);
        }
        int next = mayLead(s, s.target(), except) ? s.target() : NONE;
        boolean hasFailed = brokers.setbacks().hasLastLeaderFailed(s);
        if (next == NONE) {
            next = hasFailed ? choice.afterFailure(s, except) : choice.ready(s, except);
        }
        if (hasFailed && next != NONE && s.resource().isReplicated() && s.isReady(except)) {
            edit.ready(except, false); // or its successor's writes would wait for it until the lag time is over
        }
        if (next == NONE && s.isReady(except) && brokers.mayLeadInNeed(s, except)) {
            // The owner gave it back for somebody who is gone since; it is ready and may have it again.
            next = except;
        }
        if (next == NONE) {
            next = choice.unready(s, except);
        }
        if (next == NONE) {
            next = unclean(s, except);
        }
        if (next == NONE) {
            tally.ownerless();
            return edit.leader(NONE).target(NONE);
        }
        return give(s, edit, next);
    }

    private PartitionEdit give(PartitionState s, PartitionEdit edit, int next) {
        if (s.resource().stateKind() == StateKind.STATE_DURABLE && !s.isComplete(next)) {
            tally.unclean(s);
            LostCopies.clearReady(s, edit);
        }
        if (!s.hasReplica(next)) {
            adoption.take(edit, s, next);
        }
        tally.granted(brokers.indexOf(next));
        count(next, 1);
        return edit.ready(next, true).leader(next).target(NONE);
    }

    /** Who is to lead after {@code except}: the best ready replica, else who can lead without. */
    private int choose(PartitionState s, int except) {
        if (brokers.setbacks().hasLastLeaderFailed(s)) {
            return choice.afterFailure(s, except);
        }
        int next = choice.ready(s, except);
        return next != NONE ? next : choice.unready(s, except);
    }

    /** True if another broker could lead what its leader cannot serve, and the backoff allows trying it now. */
    public boolean mayRetryElsewhere(PartitionState s) {
        return brokers.setbacks().leadFailures(s).isDue() && choice.afterFailure(s, s.leader()) != NONE;
    }

    private boolean mayLead(PartitionState s, int broker, int except) {
        if (broker == NONE || broker == except || !brokers.mayLead(s, broker)) {
            return false;
        }
        return s.hasReplica(broker) ? s.isReady(broker) : choice.mayTake(s, broker, except);
    }

    private void count(int id, int by) {
        int index = brokers.indexOf(id);
        if (index >= 0) {
            brokers.addLeader(index, by);
        }
    }

    /** Records a new state after the next step of its move, if it is in one and the step can be taken. */
    public void settle(PartitionState wanted) {
        PartitionState state = protect(wanted);
        if (!state.isMoving()
                || state.isHandingOver()
                || Blocker.blocksMoves(image, state)
                || Blocker.keepsReplicas(state)) {
            put(state);
            return;
        }
        PartitionState s = withoutLostTargets(state);
        boolean allReady = (s.addingMask() & ~s.readyMask()) == 0;
        if (!s.isMoving() || !allReady || waitsForCopies(s)) {
            put(s);
        } else if (isParked(s)) {
            put(finish(s));
        } else if (s.leader() == NONE) {
            int next = choose(s, NONE);
            put(next == NONE ? s : finish(give(s, s.edit(), next).build()));
        } else {
            put(finish(s));
        }
    }

    /** True if the end of the move would leave too few confirmed copies. */
    public boolean waitsForCopies(PartitionState s) {
        return s.removingMask() != 0
                && s.finalReplicaCount() > 0
                && !allowsDrops(s, s.edit().replicas(FinalReplicas.of(s)).build());
    }

    /** Drops what is to be removed; if the leader is to be removed, takes leadership from it first. */
    private PartitionState finish(PartitionState s) {
        if (!s.isRemoving(s.leader())) {
            tally.finished();
            PartitionEdit edit = s.edit();
            for (int id : s.brokersIn(s.addingMask())) {
                edit.adding(id, false);
            }
            return edit.replicas(FinalReplicas.of(s)).build();
        }
        int[] wanted = FinalReplicas.of(s);
        int besideAnchor = neighbours.leaderOfAnchor(s);
        int first = s.keeps(besideAnchor) ? besideAnchor : wanted.length > 0 ? wanted[0] : NONE;
        int next = mayLead(s, first, s.leader()) ? first : choice.ready(s, s.leader());
        if (next == NONE || s.isRemoving(next)) {
            return s;
        }
        count(s.leader(), -1);
        return revoke(s, s.edit(), next).build();
    }

    /** Cancels the addition of a replica that is not complete. */
    public void cancelTarget(PartitionState s, int target) {
        settle(withoutTargets(s, id -> id == target));
    }

    private PartitionState withoutLostTargets(PartitionState s) {
        return withoutTargets(s, id -> !brokers.isLiveId(id) && !isExpectedBack(s, id));
    }

    /** A partial copy of durable data is kept for the replacement delay, unless an operator has fenced its broker. */
    private boolean isExpectedBack(PartitionState s, int id) {
        return s.resource().stateKind() == StateKind.STATE_DURABLE
                && !brokers.isLost(s, id)
                && !brokers.broker(brokers.indexOf(id)).isHeld();
    }

    /** The cancelled replicas are not added, unless they have the last copy. For each, one that was to make room stays. */
    private PartitionState withoutTargets(PartitionState s, IntPredicate isCancelled) {
        PartitionEdit edit = s.edit();
        List<Integer> staying = new ArrayList<>();
        for (int id : s.brokersIn(s.removingMask())) {
            staying.add(brokers.isLiveId(id) ? 0 : staying.size(), id);
        }
        if (staying.remove((Integer) s.leader())) {
            staying.add(0, s.leader()); // it need not hand over
        }
        int left = s.replicaCount();
        for (int id : s.brokersIn(s.addingMask())) {
            if (!isCancelled.test(id)
                    || s.leader() == id
                    || s.dependsOn(id)
                    || left == 1
                    || !allowsDrops(s, s.edit().dropReplica(id).build())) {
                continue;
            }
            left--;
            if (!staying.isEmpty()) {
                edit.removing(staying.remove(0), false);
            }
            edit.dropReplica(id);
        }
        return left < s.replicaCount() ? edit.build() : s;
    }

    public boolean isEmpty() {
        return changes.isEmpty();
    }

    /** The partition changes as records: one or none. */
    public List<Record> records() {
        return changes.isEmpty()
                ? List.of()
                : List.of(Record.newBuilder()
                        .setPartitionChanges(changes.toRecord())
                        .build());
    }

    /** What happened to leaderships, for a sentence: "100 partitions moved to 2 brokers"; empty if nothing did. */
    public String summary() {
        return tally.summary();
    }

    public ChangeTally tally() {
        return tally;
    }
}
