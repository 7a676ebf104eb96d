package io.muster.controller.decide.handover;

import io.muster.controller.placement.election.Election;
import io.muster.controller.placement.election.Elections;
import io.muster.controller.placement.rules.Blocker;
import io.muster.log.v1.OwnershipMode;
import io.muster.metadata.image.MetadataImage;
import io.muster.metadata.image.PartitionEdit;
import io.muster.metadata.image.PartitionState;
import io.muster.metadata.image.resource.Resource;
import java.util.Arrays;
import java.util.Collection;
import java.util.PrimitiveIterator;

/**
 * A broker gives up its work: all at once when it is fenced, a few hand-overs at a time when it wants to leave. From here on the
 * decision gives it nothing new. Not thread-safe; lives for one decision.
 *
 * <p>A stopping broker releases 16 partitions at a time, or a sixteenth if it leads more than 256, or as many of one resource as it has
 * completed in the last 50 ms. Releases that take over a second do not count.
 */
public final class Departure {
    private static final int FEWEST_HAND_OVERS_AT_ONCE = 16;

    private final MetadataImage image;
    private final PartitionTransitions transitions;
    private final Grants grants;
    private final Elections elections;
    private final int broker;

    public Departure(PartitionTransitions transitions, int broker) {
        this.image = transitions.image();
        this.transitions = transitions;
        this.grants = transitions.grants();
        this.elections = transitions.elections();
        this.broker = broker;
        transitions.exclude(broker);
    }

    /**
     * In how many hand-overs one broker is to take part at once, of {@code all} that there may be, when it does not matter which
     * goes first. While a partition is handed over nobody serves it, and the application has few threads to let go and to
     * begin with; but a broker that leads very many must be done before its patience is.
     */
    public static int handOversAtOnce(int all) {
        return Math.max(FEWEST_HAND_OVERS_AT_ONCE, all / 16);
    }

    /** Takes everything from a broker that is fenced by this decision. False if the decision is full before all is taken. */
    public boolean takeAll(FormerOwner owner) {
        PrimitiveIterator.OfInt slots = image.work(broker).iterator();
        while (slots.hasNext()) {
            if (transitions.isFull()) {
                return false;
            }
            int slot = slots.nextInt();
            PartitionState state = image.partitionAt(slot);
            if (hasPart(state)
                    || (owner.hasLostData() && (state.leader() == PartitionState.NONE || state.isComplete(broker)))) {
                take(transitions.now(slot), broker, owner);
            }
        }
        return true;
    }

    /**
     * Elects other brokers for the partitions of this fenced one whose data may only be on brokers that are {@code going}. True if there were
     * any. Metadata that is unconfirmed since a restore does not show which those are, and paused ones wait until they are resumed.
     */
    public boolean giveUpData(Collection<Integer> going) {
        boolean found = false;
        PrimitiveIterator.OfInt slots = image.work(broker).iterator();
        while (slots.hasNext() && !transitions.isFull()) {
            PartitionState state = transitions.now(slots.nextInt());
            Blocker blocker = Blocker.of(image, state);
            boolean isLost = blocker != Blocker.NONE
                    && blocker != Blocker.UNCONFIRMED
                    && Arrays.stream(state.readyBrokers()).allMatch(going::contains);
            int next = isLost && !state.isHandingOver() && image.mayBeLed(state)
                    ? transitions.lostCopies().bestRemaining(state)
                    : PartitionState.NONE;
            // Among running replicas of a replicated partition, ElectByPosition chooses.
            if (next != PartitionState.NONE && !(state.resource().isReplicated() && state.hasReplica(next))) {
                transitions.lostCopies().electUnclean(state, next);
                found = true;
            }
        }
        return found;
    }

    /** False for what an earlier piece took: each piece looks through all replicas, so this must cost little. */
    private boolean hasPart(PartitionState state) {
        return state.leader() == broker
                || state.releasing() == broker
                || state.target() == broker
                || state.isMoving()
                || state.isReady(broker);
    }

    /**
     * Goes on with the hand-overs of a broker that wants to leave. True if it leads or releases anything, as of the image that this
     * decision began with.
     */
    public boolean handOver() {
        transitions.brokers().versions().setStopping(transitions.brokers().indexOf(broker));
        int releasing = releasing();
        PrimitiveIterator.OfInt slots = image.work(broker).iterator();
        while (slots.hasNext()) {
            int slot = slots.nextInt();
            if (leads(slot)) {
                if (!hasRoom(slot, releasing)) {
                    break;
                }
                startHandOver(transitions.now(slot));
                releasing += takesThread(transitions.now(slot)) ? 1 : 0;
            }
        }
        return !image.hasNothing(broker);
    }

    /**
     * As {@link #handOver}, for a broker that stays: what nobody else can lead stays with it. True while it leads something that
     * another broker can lead, or has something to release.
     */
    public boolean handOverWhatOthersCanLead() {
        int releasing = releasing();
        boolean busy = image.work(broker).releasingCount() > 0;
        PrimitiveIterator.OfInt slots = image.work(broker).iterator();
        while (slots.hasNext()) {
            int slot = slots.nextInt();
            if (leads(slot) && elections.hasSuccessor(transitions.now(slot))) {
                PartitionState now = transitions.now(slot);
                busy = true;
                if (!hasRoom(slot, releasing)) {
                    break;
                }
                // A move can take long, so it is awaited only if it brings the successor.
                boolean waits = now.isMoving() && elections.elect(Election.PLANNED, now, broker) == PartitionState.NONE;
                if (!waits) {
                    startHandOver(now);
                    releasing += transitions.now(now.slot()).equals(now) ? 0 : 1;
                }
            }
        }
        return busy;
    }

    /** Reads the image first, because that is cheaper: this decision gives the broker nothing. */
    private boolean leads(int slot) {
        return image.partitionAt(slot).leader() == broker
                && transitions.now(slot).leader() == broker;
    }

    /** Whether another release may begin. A fast workload gets as many at once as it has just completed for that resource. */
    private boolean hasRoom(int slot, int releasing) {
        long resourceId = image.partitionAt(slot).resource().id();
        return !transitions.isFull()
                && (releasing < handOversAtOnce(image.work(broker).leaders())
                        || releasing < transitions.evidence().recentReleases(broker, resourceId));
    }

    private int releasing() {
        int count = 0;
        PrimitiveIterator.OfInt slots = image.work(broker).releasing();
        while (slots.hasNext()) {
            count += takesThread(transitions.now(slots.nextInt())) ? 1 : 0;
        }
        return count;
    }

    private boolean takesThread(PartitionState state) {
        return state.releasing() == broker && !transitions.handOvers().isWaiting(state);
    }

    /** Takes from a broker what it has of a partition. It leaves the ready set, unless its lease is awaited or it has the {@code LastCopy}. */
    private void take(PartitionState state, int id, FormerOwner owner) {
        PartitionState s = state.hasReplica(id) ? transitions.lostCopies().after(owner, state, id) : state;
        if (s.isAdding(id) && !state.isAdding(id)) {
            return; // its broker is just registering, and must not be taken for the lost target of a move
        }
        PartitionState anchor = transitions.anchor(s);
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
            grants.count(id, -1);
            if (declined && !isFollowedAtOnce(s.resource())) {
                grants.awaitLease(s, edit);
            } else if (declined
                    || (owner == FormerOwner.MAY_STILL_ACT && s.resource().ownership() != OwnershipMode.TOKEN_FENCED)) {
                grants.revoke(s, edit, PartitionState.NONE);
            } else {
                grants.grant(s, edit.releasing(PartitionState.NONE), id);
            }
        } else if (releases && owner != FormerOwner.MAY_STILL_ACT && !declined) {
            grants.grant(s, edit.releasing(PartitionState.NONE), id);
        } else if (s.target() == id) {
            edit.target(elections.successor(s, id));
        }
        if (unreadies && declined && (leads || releases) && s.resource().isDurable()) {
            // It has every write until a successor leads, and that one may die during its lease.
            edit.ready(id, true);
        }
        transitions.moves().settle(edit.build());
    }

    /** True if a co-located resource moves on a proof of death, and so needs to know the successor now. */
    private boolean isFollowedAtOnce(Resource anchor) {
        return image.resourceIndex().colocated().stream()
                .anyMatch(other -> other.affinity().colocatedWith() == anchor.id() && !other.declinesProofOfDeath());
    }

    /**
     * The leader wants to leave. A ready replica gets the partition at once. An exclusive partition has none: another broker
     * becomes one first, so that nobody waits while it warms up; {@link Moves} goes on when it is ready. A replica that is
     * being made ready already is waited for, too.
     */
    private void startHandOver(PartitionState state) {
        if (transitions.handOvers().awaitsRoom(state)) {
            return;
        }
        PartitionState anchor = transitions.anchor(state);
        if (anchor != null && anchor.leader() == state.leader() && !anchor.isMoving()) {
            startHandOver(anchor);
        }
        // A replica that was being added for a move that has lost its goal would be one too many beside a new one.
        PartitionState s = transitions.moves().withoutLostTargets(state);
        int leader = s.leader();
        if (elections.awaitsIncomingHost(s)) {
            return;
        }
        int incoming = s.isMoving() ? PartitionState.NONE : elections.incomingHost(s);
        int next = elections.elect(Election.WARM_UP, s, leader);
        if (incoming != PartitionState.NONE && !isTied(s)) {
            prepare(s, incoming);
        } else if (elections.elect(Election.CLEAN, s, leader) != PartitionState.NONE || next == PartitionState.NONE) {
            int target = elections.successor(s, leader);
            if (transitions.handOvers().admit(s, target)) {
                grants.revoke(s, target);
            }
        } else if (!s.hasReplica(next) && !s.isMoving()) {
            prepare(s, next);
        }
    }

    private void prepare(PartitionState s, int next) {
        transitions.tally().preparing();
        transitions.brokers().addReplica(transitions.brokers().indexOf(next), 1);
        transitions.moves().startUnlimited(s, s.leader(), next);
    }

    /** True if a pin or a co-location decides where the partition's replicas are. */
    private boolean isTied(PartitionState s) {
        boolean isTied =
                image.sets().isPinned(s.slot()) || s.resource().affinity().isColocated();
        for (Resource follower : image.resourceIndex().colocated()) {
            isTied |= follower.affinity().colocatedWith() == s.resource().id();
        }
        return isTied;
    }
}
