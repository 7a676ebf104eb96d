package io.muster.controller.decide.handover;

import static io.muster.metadata.image.PartitionState.NONE;

import io.muster.controller.decide.copies.Candidates;
import io.muster.controller.decide.copies.EligibleReplicas;
import io.muster.controller.decide.copies.LastComplete;
import io.muster.controller.decide.copies.RestartElection;
import io.muster.controller.placement.election.Election;
import io.muster.controller.placement.rules.Blocker;
import io.muster.metadata.image.MetadataImage;
import io.muster.metadata.image.PartitionEdit;
import io.muster.metadata.image.PartitionState;

/**
 * The changes of a decision that give up a copy of a partition: its disk is gone, its {@code prepare} fails, or an operator has chosen
 * another copy. Only these may bypass {@link io.muster.controller.decide.copies.LastCopy}. Not thread-safe; lives for one decision.
 */
final class LostCopies {
    private final PartitionTransitions transitions;
    private final Adoption adoption;

    LostCopies(PartitionTransitions transitions, Adoption adoption) {
        this.transitions = transitions;
        this.adoption = adoption;
    }

    /** The partition without what its replica on broker {@code id} has lost. */
    PartitionState after(FormerOwner owner, PartitionState s, int id) {
        if (!owner.hasLostData()) {
            return s;
        }
        PartitionState marked = owner == FormerOwner.STOPPED_UNCLEANLY
                ? LastComplete.stoppedUncleanly(transitions.image(), s, id)
                : LastComplete.without(transitions.image(), s, id);
        return owner == FormerOwner.DATA_GONE ? forget(marked, id) : distrust(marked, id);
    }

    private PartitionState distrust(PartitionState s, int id) {
        transitions.putUnprotected(withoutCopy(s, id));
        return transitions.now(s.slot());
    }

    private static PartitionState withoutCopy(PartitionState s, int id) {
        return EligibleReplicas.keepMinimum(
                s, s.edit().ready(id, false).eligible(id, false).build());
    }

    /**
     * The replica is empty or unusable, even if it was the last ready one. If no other is known to have the data, it counts as being
     * added, so that an unclean election prefers the others.
     */
    private PartitionState forget(PartitionState s, int id) {
        MetadataImage image = transitions.image();
        PartitionEdit edit = withoutCopy(s, id).edit();
        Blocker blocker = Blocker.of(image, edit.build());
        if (blocker != Blocker.NONE && blocker != Blocker.UNCONFIRMED && s.replicaCount() > 1) {
            boolean isNeeded = s.resource().isReplicated()
                    && s.replicaCount() <= s.resource().minReady();
            if (!s.isRemoving(id) || isNeeded) {
                edit.removing(id, false).adding(id, true);
            } else if (Blocker.blocksMoves(image, edit.build())) {
                edit.dropReplica(id); // otherwise its move goes on, and may need it again
            }
        }
        transitions.putUnprotected(edit.build());
        return transitions.now(s.slot());
    }

    /**
     * The application cannot prepare a ready replica, which leaves the ready set and hands over. The last ready one stays, and its
     * {@code prepare} is retried, unless an eligible replica can lead or the resource prefers an unclean election. Returns false if nothing changes.
     */
    boolean unready(PartitionState s, int id) {
        if (s.dependsOn(id)
                && (s.leader() != id
                        || (transitions.elections().elect(Election.CLEAN, s, id) == NONE
                                && transitions.elections().byUncleanPolicy(s, id) == NONE))) {
            return false;
        }
        if (s.leader() == id) {
            transitions.grants().revoke(forget(s, id), NONE);
        } else {
            transitions.put(s.edit().ready(id, false).build());
        }
        return !transitions.now(s.slot()).isReady(id);
    }

    /** The broker for an unclean election in which the operator names none; {@link PartitionState#NONE} if none may lead. */
    int bestRemaining(PartitionState s) {
        return transitions.elections().elect(Election.DATA_LOSS, s, NONE);
    }

    /** Prefers the replica with the best reported position. */
    int bestRemaining(PartitionState s, Candidates candidates) {
        return candidates.best(transitions.brokers(), s).orElseGet(() -> bestRemaining(s));
    }

    /**
     * Makes {@code next} the only ready replica of a durable partition that nobody leads or releases, and grants it unless it is paused
     * or parked. The data that only other brokers have is given up.
     */
    void electUnclean(PartitionState s, int next) {
        transitions.tally().unclean(s);
        transitions.grants().grantTo(choose(s, next), next);
    }

    /** Makes {@code holder} the only ready replica, in the place of another if it is not a replica. */
    PartitionState choose(PartitionState s, int holder) {
        PartitionEdit edit = s.edit();
        if (!s.hasReplica(holder)) {
            adoption.take(edit, s, holder);
        }
        continueFrom(edit.build(), holder);
        return transitions.now(s.slot());
    }

    /**
     * The application has declared a loss. A replicated partition is elected by position, so the replica can keep its place in the list. So
     * does the source of a move: dropping it would delete a damaged copy that may be the only one.
     */
    void missing(PartitionState s, int id) {
        boolean keepsPlace = s.resource().isReplicated() || s.isRemoving(id);
        after(keepsPlace ? FormerOwner.DATA_INCOMPLETE : FormerOwner.DATA_GONE, s, id);
    }

    /**
     * The broker has started without the files, and the application has reported no loss. They may be undeclared, never written or not
     * mounted, so the replica keeps its place.
     */
    void lacksFiles(PartitionState s, int id) {
        if (s.leader() == id) {
            transitions.grants().revoke(s, NONE);
        }
        PartitionState marked = LastComplete.lacksFiles(transitions.image(), transitions.now(s.slot()), id);
        if (s.resource().isReplicated() || s.isRemoving(id)) {
            distrust(marked, id);
        } else {
            forget(marked, id);
        }
    }

    /** Grants a partition that no ready replica can lead, if the reports justify a {@link RestartElection}. */
    boolean recover(PartitionState s) {
        LastComplete last = LastComplete.of(transitions.image(), s);
        if (last.isEmpty()) {
            return false;
        }
        RestartElection election = transitions.restartElection();
        RestartElection.Winners winners = election.of(s, last);
        PartitionEdit candidates = clearReady(s, s.edit());
        winners.brokers().forEach(id -> candidates.ready(id, true));
        int next = transitions.elections().elect(Election.CLEAN, candidates.build(), NONE);
        if (next == NONE) {
            return false;
        }
        transitions.tally().recovered(() -> s.name() + ": " + election.describeReplicas(s));
        if (winners.isClean()) {
            if (!transitions.reportedCopy(s, next).mayHaveData()) {
                transitions.tally().electedWithoutFiles();
            }
            transitions.putUnprotected(s.edit().ready(next, true).build());
            transitions.grants().grantTo(transitions.now(s.slot()), next);
        } else {
            electUnclean(s, next);
        }
        return true;
    }

    /** Lists a copy that a restore has forgotten, as a replica that is not ready. */
    void found(PartitionState s, int holder) {
        transitions.putUnprotected(
                s.edit().addReplica(holder).adding(holder, false).build());
    }

    /** Replaces the replicas of an unconfirmed partition at once, because an operator says that its data is on {@code holder}. */
    void relocate(PartitionState s, int[] replicas, int holder) {
        PartitionEdit edit = s.edit().replicas(replicas);
        for (int id : replicas) {
            edit.adding(id, false).removing(id, false);
        }
        continueFrom(edit.build(), holder);
    }

    private void continueFrom(PartitionState s, int holder) {
        boolean isRestored = Blocker.of(transitions.image(), s) == Blocker.UNCONFIRMED;
        transitions.putUnprotected(clearReady(s, s.edit())
                .ready(holder, true)
                .written(s.isWritten() && transitions.reportedCopy(s, holder).hasEntries())
                .target(isRestored ? holder : s.target())
                .build());
    }

    /** Takes the ready replicas of {@code s} out of the ready set. */
    static PartitionEdit clearReady(PartitionState s, PartitionEdit edit) {
        for (int id : s.readyBrokers()) {
            edit.ready(id, false);
        }
        return edit;
    }
}
