package io.muster.controller.explain;

import io.muster.controller.decide.Sentences;
import io.muster.controller.decide.balance.ContinueHandOvers.Request;
import io.muster.controller.observed.Observation;
import io.muster.metadata.image.MetadataImage;
import io.muster.metadata.image.PartitionState;
import io.muster.text.Lengths;
import java.time.Duration;
import java.util.Comparator;
import java.util.List;

/** Describes the moves and hand-overs that wait for the work of their owners. Stateless. */
public final class WaitingMoves {
    private static final long LONG_WAIT_MS = 30_000;

    private WaitingMoves() {}

    /** For {@code muster health}; empty if there is none. */
    public static String describe(MetadataImage image, List<Request> waiting) {
        for (Request request : waiting) {
            PartitionState first = request.current(image).orElse(null);
            if (first != null) {
                return "Balancing waits for guarded actions of " + Sentences.some(List.of(first.name()), waiting.size())
                        + " to end. They are served meanwhile. " + remedy(first);
            }
        }
        return "";
    }

    /** For {@code muster health}; empty if no hand-over has waited for long. */
    public static String describeHandOvers(Observation observation) {
        List<PartitionState> waiting = observation.waitingHandOvers(LONG_WAIT_MS);
        return waiting.stream()
                .max(Comparator.comparingLong(observation::releasingMs))
                .map(first -> cause(first) + " of " + Sentences.some(List.of(first.name()), waiting.size())
                        + " waits for broker " + first.owner() + ", where " + runningWork(observation, first)
                        + ". If it hangs, run 'muster brokers fence " + first.owner()
                        + "', which moves all its partitions until you unfence it.")
                .orElse("");
    }

    private static String cause(PartitionState state) {
        return state.resource().isShrinking()
                ? "The deletion"
                : state.isHandingOver() ? "The hand-over" : "The next ownership";
    }

    private static String runningWork(Observation observation, PartitionState state) {
        long actionMs = observation.oldestActionMs(state);
        String key = observation.jobs().awaitedKey(state);
        return (actionMs > 0 ? "a guarded action" : "the release") + (key.isEmpty() ? "" : " of the key '" + key + "'")
                + " has been running for "
                + Lengths.words(Duration.ofSeconds((actionMs > 0 ? actionMs : observation.releasingMs(state)) / 1_000));
    }

    static String remedy(PartitionState state) {
        return "If they never end, or overlap and exceed the action limit, guard each step of the work instead, or override them with 'muster brokers fence "
                + state.leader() + "', which moves all partitions of that broker until you unfence it.";
    }
}
