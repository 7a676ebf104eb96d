package io.muster.controller.decide.handover;

import io.muster.controller.placement.Blocker;
import io.muster.metadata.image.MetadataImage;
import io.muster.metadata.image.PartitionState;
import java.util.Arrays;
import java.util.Collection;
import java.util.PrimitiveIterator;

/**
 * A broker gives up its work: all at once when it is fenced, a few hand-overs at a time when it wants to leave. From here on the
 * decision gives it nothing new. Not thread-safe; lives for one decision.
 */
public final class Departure {
    private static final int FEWEST_HAND_OVERS_AT_ONCE = 16;

    private final MetadataImage image;
    private final PartitionTransitions transitions;
    private final int broker;

    public Departure(PartitionTransitions transitions, int broker) {
        this.image = transitions.image();
        this.transitions = transitions;
        this.broker = broker;
        transitions.brokers().setLive(broker, false);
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
                transitions.take(transitions.now(slot), broker, owner);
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
        int room = handOversAtOnce(image.work(broker).leaders()) - releasing();
        boolean busy = false;
        PrimitiveIterator.OfInt slots = image.work(broker).iterator();
        while (slots.hasNext()) {
            int slot = slots.nextInt();
            PartitionState before = image.partitionAt(slot);
            busy |= before.releasing() == broker || before.leader() == broker;
            PartitionState now = transitions.now(slot);
            if (now.leader() == broker && room > 0 && !transitions.isFull()) {
                transitions.handOver(now);
                room -= transitions.now(slot).isHandingOver() ? 1 : 0;
            }
        }
        return busy;
    }

    /**
     * As {@link #handOver}, for a broker that stays: what nobody else can lead stays with it. True while it leads something that
     * another broker can lead, or has something to release.
     */
    public boolean handOverWhatOthersCanLead() {
        int room = handOversAtOnce(image.work(broker).leaders()) - releasing();
        boolean busy = image.work(broker).releasingCount() > 0;
        PrimitiveIterator.OfInt slots = image.work(broker).iterator();
        while (slots.hasNext()) {
            PartitionState now = transitions.now(slots.nextInt());
            if (now.leader() == broker && transitions.hasSuccessor(now)) {
                busy = true;
                if (room > 0 && !transitions.isFull() && !now.isMoving()) {
                    transitions.handOver(now);
                    room--;
                }
            }
        }
        return busy;
    }

    private int releasing() {
        int count = 0;
        PrimitiveIterator.OfInt slots = image.work(broker).releasing();
        while (slots.hasNext()) {
            count += transitions.now(slots.nextInt()).releasing() == broker ? 1 : 0;
        }
        return count;
    }
}
