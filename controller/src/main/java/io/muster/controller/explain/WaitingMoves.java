package io.muster.controller.explain;

import io.muster.controller.decide.Sentences;
import io.muster.controller.decide.balance.ContinueHandOvers.Request;
import io.muster.metadata.image.MetadataImage;
import io.muster.metadata.image.PartitionState;
import java.util.List;

/** Describes the optional moves that wait for guarded actions. Stateless. */
public final class WaitingMoves {
    private WaitingMoves() {}

    /** For {@code muster health}; empty if there is none. */
    public static String describe(MetadataImage image, List<Request> waiting) {
        for (Request request : waiting) {
            PartitionState first = request.current(image).orElse(null);
            if (first != null) {
                return "Balancing waits for guarded actions of " + Sentences.some(List.of(first.name()), waiting.size())
                        + " to end. They are served meanwhile. " + remedy(first, Integer.toString(request.target()));
            }
        }
        return "";
    }

    static String remedy(PartitionState state, String target) {
        return "If they never end, or overlap and exceed the action limit, guard each step of the work instead, or override them with 'muster partitions move "
                + state.name() + " --to " + target + "'.";
    }
}
