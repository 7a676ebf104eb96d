package io.muster.controller.decide.balance;

import io.muster.controller.decide.Command;
import io.muster.controller.decide.Decision;
import io.muster.controller.decide.DecisionContext;
import io.muster.controller.decide.suspicion.Parking;
import io.muster.controller.placement.AllocationLimits;
import io.muster.controller.placement.rules.ReplacementDelay;
import io.muster.metadata.image.MetadataImage;
import io.muster.metadata.image.Suspect;
import io.muster.metadata.image.broker.Broker;
import java.util.Set;

/**
 * One round of allocation: it continues moves, elects leaders for leaderless partitions, meets the needs of partitions, and evens out the
 * load. A timer submits it, and the reply is the number of changed partitions. At a fixed point the decision is empty (invariant 9), and
 * stays so until the image changes or {@link #nextDueMs} comes.
 *
 * @param limits replace those of the context
 * @param parking when a suspicion against a partition is dropped
 * @param throttle further limits while the cluster is strained
 * @param changedBefore by the earlier pieces of this round
 */
public record Balance(AllocationLimits limits, Parking parking, Throttle throttle, int changedBefore)
        implements Command<Integer> {
    public Balance(AllocationLimits limits, Parking parking) {
        this(limits, parking, Throttle.NONE, 0);
    }

    /** Without a throttle or a limit for each broker. */
    public Balance(int movesInFlightMax, long replacementDelayMs) {
        this(
                new AllocationLimits(movesInFlightMax, Integer.MAX_VALUE, new ReplacementDelay(replacementDelayMs)),
                Parking.DEFAULTS);
    }

    public Balance throttled(Throttle further) {
        return new Balance(limits, parking, further, changedBefore);
    }

    @Override
    public boolean canWait() {
        return true;
    }

    @Override
    public Decision<Integer> decide(MetadataImage image, DecisionContext context) {
        DecisionContext limited = context.withLimits(limits);
        BalanceRound round = new BalanceRound(image, this, limited, false);
        boolean done = round.run();
        if (round.needsBusyPartitions()) {
            round = new BalanceRound(image, this, limited, true);
            done = round.run();
        }
        if (round.size() == 0) {
            return Decision.nothing(changedBefore);
        }
        int changed = changedBefore + round.size();
        return new Decision<>(round.cause(), round.records(), offset -> changed)
                .withRest(!done, new Balance(limits, parking, throttle, changed));
    }

    /** The next time, on the cluster's clock, at which a broker's place is given to others, a suspicion is dropped or a pause ends; {@link Long#MAX_VALUE} if none. */
    public long nextDueMs(MetadataImage image, long clockMs) {
        long due = clockMs < image.balancePausedUntilMs() ? image.balancePausedUntilMs() : Long.MAX_VALUE;
        Set<ReplacementDelay> delays = limits.replacementDelay().all(image);
        for (Broker broker : image.brokers()) {
            if (broker.isFenced()
                    && !ReplacementDelay.isReplacementDeferred(image, broker)
                    && image.work(broker.id()).replicas() > 0) {
                for (ReplacementDelay each : delays) {
                    due = each.isOver(image, broker, clockMs) ? due : Math.min(due, each.overFromMs(broker));
                }
            }
        }
        for (Suspect suspect : image.suspects()) {
            if (!suspect.parked()) {
                due = Math.min(due, suspect.lastMs() + parking.windowMs());
            }
        }
        return due;
    }
}
