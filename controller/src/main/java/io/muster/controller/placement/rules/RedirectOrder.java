package io.muster.controller.placement.rules;

import io.muster.metadata.image.PartitionState;
import java.util.List;
import java.util.function.IntPredicate;
import java.util.function.ToIntFunction;

/** The order in which brokers are tried for a stalled move: untried ones first, then the one that was tried longest ago. Stateless. */
public final class RedirectOrder {
    private RedirectOrder() {}

    /** The first result of {@code best} that is not negative, or -1. Its argument selects brokers by index, and never an avoided one. */
    public static int choose(PartitionState state, BrokerIndex brokers, ToIntFunction<IntPredicate> best) {
        RecentFailures recentFailures = brokers.recentFailures();
        List<Integer> tried = recentFailures.triedTargets().getOrDefault(state.slot(), List.of());
        IntPredicate isFree = b -> !state.hasReplica(brokers.id(b)) && !recentFailures.avoids(brokers.id(b));
        IntPredicate isUntried = b -> !tried.contains(brokers.id(b));
        // New brokers are the least loaded, and may share a fault. So the third target is one that leads something.
        IntPredicate isProven = b -> recentFailures.trust(brokers.id(b)) == RecentFailures.Trust.FULL
                && (tried.isEmpty() || brokers.leaders(b) > 0);
        int next = best.applyAsInt(isFree.and(isUntried).and(isProven));
        for (int i = -1; next < 0 && i < tried.size(); i++) {
            int lastTry = i;
            next = best.applyAsInt(isFree.and(b -> tried.lastIndexOf(brokers.id(b)) == lastTry));
        }
        return next;
    }
}
