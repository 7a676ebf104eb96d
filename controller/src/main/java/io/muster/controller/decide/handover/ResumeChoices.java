package io.muster.controller.decide.handover;

import io.muster.controller.decide.DecisionContext;
import io.muster.controller.decide.Refusal;
import io.muster.controller.decide.Sentences;
import io.muster.controller.decide.copies.LastCopy;
import io.muster.controller.decide.copies.NewestCopy;
import io.muster.controller.placement.rules.Blocker;
import io.muster.log.v1.Record;
import io.muster.metadata.image.Generation;
import io.muster.metadata.image.MetadataImage;
import io.muster.metadata.image.PartitionState;
import io.muster.metadata.image.resource.Resource;
import java.util.ArrayList;
import java.util.List;

/** Chooses the copies that the partitions of a resource continue from when it is resumed after a restore. Not thread-safe; lives for one decision. */
public final class ResumeChoices {
    private static final int LISTED_MAX = 10_000;
    private static final int DOUBTS_NAMED = 3;

    private final PartitionTransitions transitions;
    private final List<String> lines = new ArrayList<>();
    private final List<String> doubts = new ArrayList<>();
    private int count;
    private int doubtful;
    private int waiting;
    private boolean hasRest;

    public ResumeChoices(MetadataImage image, DecisionContext context, Resource resource) {
        transitions = new PartitionTransitions(image, context);
        boolean isRestored = Generation.of(resource.id()) < Generation.of(image.nextOffset());
        for (int p = 0; isRestored && p < resource.partitions(); p++) {
            PartitionState state = image.partitionAt(resource.slotOf(p));
            // Repeating a resume with accepted loss gives up a chosen copy whose broker has gone since.
            boolean isGone = !resource.isPaused()
                    && Blocker.of(image, state) == Blocker.UNCONFIRMED
                    && !context.evidence().isResponding(state.target());
            if (LastCopy.needsChoice(image, state) || isGone) {
                choose(state);
            } else if (Blocker.of(image, state) == Blocker.UNCONFIRMED) {
                list(state.name() + " continues from broker " + state.target() + ", as chosen earlier");
            }
        }
        if (count > LISTED_MAX) {
            lines.add("and " + (count - LISTED_MAX) + " more");
        }
    }

    private void choose(PartitionState state) {
        NewestCopy.Choice choice = transitions.newestCopy().afterRestore(state);
        boolean isDoubtful = !choice.doubt().isEmpty();
        if (isDoubtful && doubtful++ < DOUBTS_NAMED) {
            doubts.add(state.name() + " (" + choice.doubt() + ")");
        }
        if (choice.broker() == PartitionState.NONE) {
            waiting++;
            list(state.name() + " stays without a leader: " + choice.basis());
            return;
        }
        list(state.name() + " continues from broker " + choice.broker() + "; candidates: " + choice.basis()
                + (isDoubtful ? "; may lose writes: " + choice.doubt() : ""));
        hasRest |= transitions.isFull();
        if (!hasRest) {
            transitions.lostCopies().choose(state, choice.broker());
            if (isDoubtful) {
                transitions.tally().unclean(state);
            }
        }
    }

    private void list(String line) {
        if (count++ < LISTED_MAX) {
            lines.add(line);
        }
    }

    /** Refuses a resume that may lose acknowledged writes without consent, or that is too early to know. */
    public void check(boolean acceptsLoss, Refusal refusal) {
        if (doubtful > 0 && !acceptsLoss) {
            throw refusal.conflict(
                    "the quorum was restored or recovered, and the newest copy is unknown for "
                            + Sentences.some(doubts, doubtful)
                            + ". Start all brokers and retry, or name the copy with 'muster partitions elect PARTITION --unclean --to BROKER'."
                            + " If a broker is permanently gone, 'muster resources resume --accept-loss' continues from the best reported copies; add '--dry-run' to list them");
        } else if (waiting > 0 || !transitions.isEmpty()) {
            transitions.newestCopy().checkNotEarly(refusal);
        }
    }

    /** One line for each partition. */
    public List<String> lines() {
        return List.copyOf(lines);
    }

    /** True if not all choices fit into this batch. */
    public boolean hasRest() {
        return hasRest;
    }

    public List<Record> records() {
        return transitions.records();
    }

    /** A clause for the history; empty if there was nothing to choose. */
    public String summary() {
        String chosen = transitions.isEmpty()
                ? ""
                : "the best reported copy was chosen for " + Sentences.count(transitions.size(), "partition");
        return Sentences.join(
                Sentences.join(chosen, transitions.summary()),
                waiting == 0 ? "" : "no usable copy was reported for " + Sentences.count(waiting, "partition"));
    }
}
