package io.muster.controller.duties;

import io.muster.controller.decide.balance.Balance;
import io.muster.controller.decide.balance.Throttle;
import io.muster.controller.decide.cluster.TickClock;
import io.muster.controller.placement.rules.RecentFailures;
import io.muster.controller.submit.Errors;
import io.muster.logging.SafeLogger;
import io.muster.metadata.image.Applied;
import io.muster.metadata.image.ImageDelta;
import io.muster.metadata.image.MetadataImage;
import io.muster.metadata.image.broker.Broker;
import java.util.function.Supplier;

/** Balances at an interval, and lets the log show the cluster's clock while a delay runs. Not thread-safe. */
final class BalanceDuty {
    private static final SafeLogger LOG = SafeLogger.of(BalanceDuty.class);

    private static final long SHORTEST_PAUSE_NS = 20_000_000;
    private static final long PAUSE_NS_PER_PARTITION = 200;
    /** Between awaited rounds. Each reads every resource, so a series of orders shares a few. */
    private static final long AWAITED_PAUSE_NS_PER_RESOURCE = 20_000;
    /** The clock is looked at so often, however rarely balance is wanted. */
    private static final long TICK_NS = 10_000_000_000L;

    private final DutyCommands commands;
    private final Supplier<DutySettings> settings;
    private final Supplier<RecentFailures> recentFailures;
    private final BalancePace pace;
    private final MovesInProgress moves = new MovesInProgress();
    private boolean underWay;
    /** A resource has a new policy, or a broker may take work again; whoever ordered that is waiting. */
    private boolean isAwaited;
    /** The last round used up the budget of moves, so there is probably more to do. */
    private boolean hasMore;

    private boolean isResumed;
    /** When the last round of either kind began. */
    private long lastRoundNs;

    private long lastNs;
    private long lastTickNs;
    /** The image at this offset is balanced, until this time on the cluster's clock. */
    private long balancedOffset = -1;

    private long loads;
    private long balancedUntilMs;
    private long balancedWithRecentFailures;
    private Throttle balancedWithThrottle = Throttle.NONE;

    BalanceDuty(
            DutyCommands commands,
            Supplier<DutySettings> settings,
            Supplier<RecentFailures> recentFailures,
            BalancePace pace,
            long nowNs) {
        this.pace = pace;
        this.recentFailures = recentFailures;
        this.commands = commands;
        this.settings = settings;
        this.lastNs = nowNs;
        this.lastRoundNs = nowNs;
        this.lastTickNs = nowNs;
    }

    /** The image was replaced, or something else has changed that a round depends on. */
    void load() {
        balancedOffset = -1;
        loads++;
    }

    /** Hand-overs that waited for room can go on. */
    void resume() {
        isResumed = true;
    }

    /** The last round ran out of budget or reached a limit, and there is room now. */
    void hasMore() {
        hasMore = true;
        isResumed = true;
        load();
    }

    void follow(Applied applied) {
        isAwaited |= !applied.delta().altered().isEmpty()
                || applied.delta().brokers().stream().anyMatch(BalanceDuty::liftsCordon)
                || applied.after().operations().open().size()
                        < applied.before().operations().open().size();
    }

    private static boolean liftsCordon(ImageDelta.BrokerChange change) {
        Broker before = change.before();
        Broker after = change.after();
        return before != null && after != null && before.isCordoned() && !after.isCordoned();
    }

    void run(MetadataImage committed, long nowNs, long clockMs) {
        DutySettings now = settings.get();
        if (pace.endQuickSteps(nowNs)) {
            hasMore();
        }
        boolean isDue = nowNs >= awaitedNs(committed)
                || nowNs - lastNs >= now.balanceIntervalNs()
                || nowNs >= continuesNs(committed, now);
        if (!isDue && isResumed && !underWay && nowNs - lastRoundNs >= handOverPauseNs(committed)) {
            continueHandOvers(now.balance(), committed, nowNs);
        }
        if (!isDue && nowNs - lastTickNs < TICK_NS) {
            return;
        }
        lastTickNs = nowNs;
        lastNs = isDue ? nowNs : lastNs;
        if (committed.nextOffset() > 0) {
            Balance command = now.balance();
            if (isDue) {
                balance(command, committed, nowNs, clockMs);
            }
            TickClock tick = new TickClock(command, now.flapping());
            if (clockMs >= tick.dueMs(committed)) {
                commands.normal(
                        tick,
                        nowNs,
                        done -> {},
                        error -> LOG.debug("Could not record the cluster's clock in the log: {}", error.getMessage()));
            }
        }
    }

    /**
     * When very much has to move, the brokers set the pace and not the interval: the next round follows when half of the last one's moves
     * are done. A round reads every partition, so in a large cluster there is a pause in between.
     */
    private long continuesNs(MetadataImage committed, DutySettings now) {
        return hasMore && !underWay && moves.leavesRoom(committed, now.limits())
                ? lastNs + shortestPauseNs(committed)
                : Long.MAX_VALUE;
    }

    private long awaitedNs(MetadataImage committed) {
        return isAwaited ? lastNs + committed.resourceCount() * AWAITED_PAUSE_NS_PER_RESOURCE : Long.MAX_VALUE;
    }

    /** Between two rounds of a duty that reads many partitions. */
    static long shortestPauseNs(MetadataImage committed) {
        return SHORTEST_PAUSE_NS + committed.partitionCount() * PAUSE_NS_PER_PARTITION;
    }

    /** Between two rounds that read only the partitions without their preferred leader. */
    private static long handOverPauseNs(MetadataImage committed) {
        return (SHORTEST_PAUSE_NS + committed.sets().notPreferredCount() * PAUSE_NS_PER_PARTITION) / 4;
    }

    private void balance(Balance unthrottled, MetadataImage committed, long nowNs, long clockMs) {
        long offset = committed.changeOffset();
        if (underWay) {
            return;
        }
        isAwaited = false;
        RecentFailures recent = recentFailures.get();
        Balance command = unthrottled.throttled(pace.nextRound(nowNs));
        if (offset == balancedOffset
                && !isResumed
                && clockMs < balancedUntilMs
                && recent.version() == balancedWithRecentFailures
                && (balancedWithThrottle.equals(Throttle.NONE) || balancedWithThrottle.equals(command.throttle()))) {
            return;
        }
        begin(committed, nowNs);
        hasMore = false;
        long loadsBefore = loads;
        moves.roundBegins(committed, recent);
        commands.normal(
                command,
                nowNs,
                changes -> {
                    underWay = false;
                    // Hand-overs may have freed the budget while the round was being committed.
                    hasMore |= moves.roundEnded(changes, command.limits());
                    if (changes == 0 && loads == loadsBefore) {
                        // It reads every partition: not again until something changes or falls due.
                        balancedOffset = offset;
                        balancedWithRecentFailures = recent.version();
                        balancedWithThrottle = command.throttle();
                        balancedUntilMs = command.nextDueMs(committed, clockMs);
                    }
                },
                error -> {
                    underWay = false;
                    hasMore = false;
                    Errors.tell(LOG, error, "Could not balance the cluster");
                });
    }

    private void begin(MetadataImage committed, long nowNs) {
        pace.timeSteps(committed, nowNs);
        underWay = true;
        isResumed = false;
        lastRoundNs = nowNs;
    }

    private void continueHandOvers(Balance unthrottled, MetadataImage committed, long nowNs) {
        begin(committed, nowNs);
        commands.normal(
                unthrottled.throttled(pace.nextRound(nowNs).onlyHandOvers()),
                nowNs,
                changes -> underWay = false,
                error -> {
                    underWay = false;
                    Errors.tell(LOG, error, "Could not continue the hand-overs of balance");
                });
    }

    long nextNs(MetadataImage committed) {
        long nextNs = Math.min(lastNs + settings.get().balanceIntervalNs(), lastTickNs + TICK_NS);
        nextNs = Math.min(nextNs, continuesNs(committed, settings.get()));
        if (underWay) {
            return nextNs;
        }
        nextNs = Math.min(nextNs, awaitedNs(committed));
        return isResumed ? Math.min(nextNs, lastRoundNs + handOverPauseNs(committed)) : nextNs;
    }
}
