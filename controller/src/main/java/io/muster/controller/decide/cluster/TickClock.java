package io.muster.controller.decide.cluster;

import io.muster.controller.decide.Command;
import io.muster.controller.decide.Decision;
import io.muster.controller.decide.DecisionContext;
import io.muster.controller.decide.balance.Balance;
import io.muster.controller.decide.membership.Flapping;
import io.muster.controller.placement.rules.Rollout;
import io.muster.log.v1.CauseKind;
import io.muster.metadata.image.MetadataImage;
import io.muster.metadata.image.broker.Broker;
import java.util.List;

/**
 * Lets the log show how far the cluster's clock is, while a delay is counted in it. A batch of any kind does that too, so this one
 * is only for a log in which nothing happens; without it, a change of controller would begin the delay anew. Empty when no delay
 * runs (invariant 9) or the log is recent enough. True if it was written.
 *
 * @param balance the delays of brokers that are away and of suspicions
 * @param flapping how long losses count
 */
public record TickClock(Balance balance, Flapping flapping) implements Command<Boolean> {
    /** At most so much of a delay is forgotten by a change of controller, milliseconds. */
    static final long GAP_MS = 30_000;

    @Override
    public Decision<Boolean> decide(MetadataImage image, DecisionContext context) {
        if (context.clockMs() < dueMs(image)) {
            return Decision.nothing(false);
        }
        return Decision.of(
                CauseKind.CLOCK,
                Decision.CONTROLLER,
                "The cluster's clock was recorded because a delay is running",
                List.of());
    }

    /** When the log should show the clock again, on that clock; {@link Long#MAX_VALUE} while no delay runs. */
    public long dueMs(MetadataImage image) {
        long nowMs = image.clockMs();
        return aDelayRuns(image, nowMs) ? nowMs + GAP_MS : Long.MAX_VALUE;
    }

    private boolean aDelayRuns(MetadataImage image, long nowMs) {
        boolean endsLater =
                image.operations().open().stream().anyMatch(operation -> operation.getUntilClockMs() > nowMs);
        if (endsLater || nowMs < image.fencingLiftedUntilMs() || balance.nextDueMs(image, nowMs) != Long.MAX_VALUE) {
            return true;
        }
        // A rollout stalls by the clock in the log.
        return Rollout.of(image).isActive()
                || image.brokerStream()
                        .map(Broker::losses)
                        .anyMatch(losses -> losses.isWaiting(nowMs) || flapping.counts(losses, nowMs));
    }
}
