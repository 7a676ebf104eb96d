package io.muster.controller.decide.handover;

import static io.muster.metadata.image.PartitionState.NONE;

import io.muster.controller.decide.copies.LastCopy;
import io.muster.controller.decide.copies.NewestCopy;
import io.muster.controller.placement.election.Election;
import io.muster.controller.placement.election.Elections;
import io.muster.controller.placement.rules.Blocker;
import io.muster.controller.placement.rules.BrokerIndex;
import io.muster.metadata.image.MetadataImage;
import io.muster.metadata.image.PartitionEdit;
import io.muster.metadata.image.PartitionState;
import io.muster.metadata.image.resource.Resource;
import java.util.Arrays;
import java.util.BitSet;
import java.util.PrimitiveIterator;

/**
 * Grants, revokes and parks leaderships. While a partition is being released, nobody is granted it (invariant 5). Not thread-safe; lives for
 * one decision.
 */
public final class Grants {
    private final PartitionTransitions transitions;
    private final Elections elections;
    private final Adoption adoption;
    private final MetadataImage image;
    private final BrokerIndex brokers;
    private final ChangeTally tally;
    private final BitSet parkedNow = new BitSet();
    private final BitSet releasedNow = new BitSet();

    Grants(PartitionTransitions transitions, Adoption adoption) {
        this.transitions = transitions;
        this.elections = transitions.elections();
        this.adoption = adoption;
        this.image = transitions.image();
        this.brokers = transitions.brokers();
        this.tally = transitions.tally();
    }

    /** Takes leadership back so that {@code target} can have it next, or whoever is best if that is {@link PartitionState#NONE}. */
    public void revoke(PartitionState s, int target) {
        count(s.leader(), -1);
        transitions.put(revoke(s, s.edit(), target).build());
    }

    PartitionEdit revoke(PartitionState s, PartitionEdit edit, int target) {
        tally.revoked();
        int next = target != NONE ? target : elections.successor(s, s.leader());
        int index = brokers.indexOf(next);
        if (index >= 0) {
            // Counted now, so that the partitions of one decision spread; what is granted later is not counted twice.
            brokers.addLeader(index, 1);
        }
        return edit.leader(NONE).releasing(s.leader()).target(next);
    }

    /** Takes leadership from a broker that is proved dead. Others may die with it, so its successor is elected only when its lease is over. */
    void awaitLease(PartitionState s, PartitionEdit edit) {
        tally.awaitingLease();
        edit.leader(NONE).releasing(s.leader()).target(NONE);
    }

    /** Changes the broker that leads when the hand-over in progress ends. */
    public void retarget(PartitionState s, int target) {
        transitions.put(s.edit().target(target).build());
    }

    /** Takes leadership back and gives it to nobody until the partition is released. */
    public void park(PartitionState s) {
        parkedNow.set(s.slot());
        releasedNow.clear(s.slot());
        if (s.leader() == NONE) {
            transitions.put(s.edit().target(NONE).build());
        } else {
            count(s.leader(), -1);
            transitions.put(
                    s.edit().leader(NONE).releasing(s.leader()).target(NONE).build());
        }
    }

    /** Revokes the leaderships of paused resources until the batch is full. Returns their number. */
    public int parkPaused() {
        int parked = 0;
        for (Resource resource : image.resourceIndex().paused()) {
            parked += parkLed(resource);
        }
        return parked;
    }

    /** Revokes the leaderships of one resource until the batch is full. Returns their number. */
    public int parkLed(Resource resource) {
        int led = resource.partitions() - image.sets().leaderlessIn(resource);
        int parked = 0;
        for (int p = 0; p < resource.partitions() && parked < led && !transitions.isFull(); p++) {
            PartitionState state = transitions.now(resource.slotOf(p));
            if (state.leader() != NONE) {
                park(state);
                parked++;
            }
        }
        return parked;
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

    /** The last owner has released, or its lease is over: grants the partition to the target, or to another candidate. */
    void released(PartitionState s) {
        transitions
                .moves()
                .settle(grant(s, s.edit().releasing(NONE), s.releasing()).build());
    }

    /**
     * Elects leaders for leaderless partitions. Returns false if the batch is full first.
     *
     * @param unreadyToo also elects stateless replicas that are not ready
     */
    public boolean grantLeaderless(boolean unreadyToo) {
        PrimitiveIterator.OfInt leaderless = image.sets().leaderless();
        while (leaderless.hasNext()) {
            if (transitions.isFull()) {
                return false;
            }
            PartitionState state = transitions.now(leaderless.nextInt());
            if (state.leader() == NONE && !state.isHandingOver()) {
                grantLeaderless(state, unreadyToo);
            }
        }
        return true;
    }

    /** Elects a leader for a leaderless partition. Returns false if there is no candidate. */
    public boolean grantLeaderless(PartitionState s, boolean unreadyToo) {
        if (isParked(s)) {
            return false;
        }
        PartitionState anchor = transitions.anchor(s);
        if (anchor != null && anchor.leader() == NONE && !anchor.isHandingOver()) {
            grantLeaderless(anchor, unreadyToo);
        }
        Blocker blocker = Blocker.of(image, s);
        if (blocker == Blocker.UNCONFIRMED) {
            return grantRestored(s);
        }
        int next = elections.elect(Election.CLEAN, s, NONE);
        if (next == NONE && (unreadyToo || noReplicaMayLead(s))) {
            // A partition that was never led has no data to lose.
            boolean isEmpty = s.leaderEpoch() == 0 && s.resource().isDurable();
            next = elections.elect(isEmpty ? Election.DATA_LOSS : Election.STATELESS, s, NONE);
        }
        if (next == NONE && blocker != Blocker.NONE && transitions.lostCopies().recover(s)) {
            return true;
        }
        if (next == NONE) {
            next = elections.byUncleanPolicy(s, NONE);
        }
        if (next == NONE) {
            return false;
        }
        transitions
                .moves()
                .settle(give(s, s.edit(), elections.orLongerWaiting(s, next)).build());
        return true;
    }

    /** The ready set of a restored partition may be stale, so only a chosen copy leads, or one that the reports prove to be the newest. */
    private boolean grantRestored(PartitionState s) {
        int next = s.target();
        if (LastCopy.needsChoice(image, s)) {
            NewestCopy.Choice newest = transitions.newestCopy().afterRestore(s);
            next = newest.doubt().isEmpty() && !transitions.newestCopy().isEarly() ? newest.broker() : NONE;
        }
        if (next == NONE || !brokers.mayLeadAsLastResort(s, next)) {
            return false;
        }
        grantTo(transitions.lostCopies().choose(s, next), next);
        return true;
    }

    /** Grants a partition that nobody leads or releases to {@code next}, unless it is paused or parked. */
    void grantTo(PartitionState s, int next) {
        if (!isParked(s)) {
            transitions.moves().settle(give(s, s.edit(), next).build());
        }
    }

    /** True if the partition has no state, no owner and no replica that may lead, and another broker may adopt it now. */
    boolean awaitsAdoption(PartitionState s) {
        return s.leader() == NONE
                && !s.isHandingOver()
                && !s.resource().isDurable()
                && !s.resource().isShrinking()
                && !isParked(s)
                && noReplicaMayLead(s)
                && adoption.hasRoom();
    }

    private boolean noReplicaMayLead(PartitionState s) {
        return Arrays.stream(s.replicas()).noneMatch(id -> brokers.mayLead(s, id));
    }

    PartitionEdit grant(PartitionState s, PartitionEdit edit, int except) {
        if (isParked(s)) {
            return edit.leader(NONE).target(NONE);
        }
        int next = elections.afterRelease(s, except);
        boolean replacesFailed =
                next != NONE && next != except && brokers.recentFailures().hasLastLeaderFailed(s);
        if (replacesFailed && s.resource().isReplicated() && s.isReady(except)) {
            edit.ready(except, false); // or its successor's writes would wait for it until the lag time is over
        }
        if (next == NONE) {
            tally.ownerless();
            return edit.leader(NONE).target(NONE);
        }
        return give(s, edit, next);
    }

    PartitionEdit give(PartitionState s, PartitionEdit edit, int next) {
        if (s.resource().isDurable() && !s.isComplete(next)) {
            if (s.leaderEpoch() > 0) { // otherwise nothing was written
                tally.unclean(s);
            }
            LostCopies.clearReady(s, edit);
        }
        if (!s.hasReplica(next)) {
            adoption.take(edit, s, next);
        }
        tally.granted(brokers.indexOf(next));
        count(next, 1);
        return edit.ready(next, true).leader(next).target(NONE);
    }

    void count(int id, int by) {
        int index = brokers.indexOf(id);
        if (index >= 0) {
            brokers.addLeader(index, by);
        }
    }
}
