package io.muster.controller.decide.balance;

import io.muster.controller.decide.Command;
import io.muster.controller.decide.Decision;
import io.muster.controller.decide.DecisionContext;
import io.muster.controller.decide.suspicion.Parking;
import io.muster.controller.placement.AllocationLimits;
import io.muster.controller.placement.ReplacementDelay;
import io.muster.metadata.image.MetadataImage;
import io.muster.metadata.image.Suspect;
import io.muster.metadata.image.broker.Broker;
import java.util.Set;

/**
 * One round of allocation: it continues moves, elects leaders for leaderless partitions, meets the needs of partitions, and evens out the
 * load. A timer submits it, and the reply is the number of changed partitions. At a fixed point the decision is empty (invariant 9), and
 * stays so until the image changes or {@link #nextDueMs} comes.
 *
 * @param movesInFlightMax most moves and hand-overs at once, counting those of the same or a higher priority
 * @param movesPerBrokerMax most moves that one broker may take part in at once
 * @param replacementDelayMs how long a broker may be away before its replicas are replaced, milliseconds; see {@link ReplacementDelay}
 * @param parking when a suspicion against a partition is dropped
 * @param throttle further limits while the cluster is strained
 */
public record Balance(
        int movesInFlightMax, int movesPerBrokerMax, long replacementDelayMs, Parking parking, Throttle throttle)
        implements Command<Integer> {
    /** Without a throttle. */
    public Balance(int movesInFlightMax, int movesPerBrokerMax, long replacementDelayMs, Parking parking) {
        this(movesInFlightMax, movesPerBrokerMax, replacementDelayMs, parking, Throttle.NONE);
    }

    public Balance(int movesInFlightMax, long replacementDelayMs) {
        this(movesInFlightMax, Integer.MAX_VALUE, replacementDelayMs, Parking.DEFAULTS);
    }

    /** The same limits, and those of {@code limits} as well. */
    public Balance throttled(Throttle limits) {
        return new Balance(movesInFlightMax, movesPerBrokerMax, replacementDelayMs, parking, limits);
    }

    @Override
    public String name() {
        return "balance";
    }

    @Override
    public boolean canWait() {
        return true;
    }

    @Override
    public Decision<Integer> decide(MetadataImage image, DecisionContext context) {
        DecisionContext limited =
                context.withLimits(new AllocationLimits(movesInFlightMax, movesPerBrokerMax, replacementDelay()));
        BalanceRound round = new BalanceRound(image, this, limited, false);
        boolean done = round.run();
        if (round.needsBusyPartitions()) {
            round = new BalanceRound(image, this, limited, true);
            done = round.run();
        }
        if (round.isEmpty()) {
            return Decision.nothing(0);
        }
        int changed = round.size();
        return new Decision<>(round.cause(), round.records(), offset -> changed).withRest(!done, this);
    }

    /** The next time, on the cluster's clock, at which a broker's place is given to others, a suspicion is dropped or a pause ends; {@link Long#MAX_VALUE} if none. */
    public long nextDueMs(MetadataImage image, long clockMs) {
        long due = clockMs < image.balancePausedUntilMs() ? image.balancePausedUntilMs() : Long.MAX_VALUE;
        Set<ReplacementDelay> delays = replacementDelay().all(image);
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

    ReplacementDelay replacementDelay() {
        return new ReplacementDelay(replacementDelayMs);
    }
}
