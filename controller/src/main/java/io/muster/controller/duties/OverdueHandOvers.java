package io.muster.controller.duties;

import io.muster.controller.decide.handover.CancelHandOver;
import io.muster.controller.decide.handover.GrantOverdue;
import io.muster.controller.observed.OptionalHandOvers;
import io.muster.controller.submit.Errors;
import io.muster.log.v1.OwnershipMode;
import io.muster.logging.SafeLogger;
import io.muster.metadata.image.MetadataImage;
import io.muster.metadata.image.PartitionState;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.function.LongSupplier;

/**
 * The hand-overs that have outlasted their release timeout. A required one of a token-fenced partition is granted immediately, unless its
 * {@code release} was waiting for actions until it became required. An optional one is cancelled one minute after the action limit, or becomes required if its broker cannot keep the partition. Not thread-safe.
 */
final class OverdueHandOvers {
    private static final SafeLogger LOG = SafeLogger.of(OverdueHandOvers.class);
    private static final long CANCEL_AFTER_NS = 60_000_000_000L;
    private static final long RETRY_NS = 1_000_000_000L;
    /** For a broker to learn that a hand-over is required. */
    private static final long NOTICE_NS = 1_000_000_000L;

    /** @param isRestarted {@code dueNs} is the end of a second release timeout */
    private record Overdue(PartitionState state, long sinceNs, long dueNs, boolean isRestarted) {}

    private final DutyCommands commands;
    private final OptionalHandOvers optional;
    private final LongSupplier releaseTimeoutMs;
    private final Map<Integer, Overdue> bySlot = new TreeMap<>();

    OverdueHandOvers(DutyCommands commands, OptionalHandOvers optional, LongSupplier releaseTimeoutMs) {
        this.releaseTimeoutMs = releaseTimeoutMs;
        this.commands = commands;
        this.optional = optional;
    }

    void add(PartitionState state, long nowNs) {
        bySlot.put(state.slot(), new Overdue(state, nowNs, nowNs + CANCEL_AFTER_NS, false));
    }

    void clear() {
        bySlot.clear();
    }

    void run(MetadataImage committed, long nowNs) {
        if (bySlot.isEmpty()) {
            return;
        }
        Map<Integer, List<PartitionState>> tokenFenced = new TreeMap<>();
        for (Overdue overdue : List.copyOf(bySlot.values())) {
            PartitionState state =
                    CancelHandOver.of(overdue.state()).current(committed).orElse(null);
            if (state == null) {
                bySlot.remove(overdue.state().slot());
            } else if (state.resource().ownership() == OwnershipMode.TOKEN_FENCED && !optional.isOptional(state)) {
                if (!hasTimeForRelease(overdue, state, nowNs)) {
                    bySlot.remove(state.slot());
                    tokenFenced
                            .computeIfAbsent(state.releasing(), broker -> new ArrayList<>())
                            .add(state);
                }
            } else if (nowNs - overdue.dueNs() >= 0) {
                // A required hand-over stays too: it is optional again if its drain is cancelled.
                bySlot.put(state.slot(), new Overdue(state, overdue.sinceNs(), nowNs + RETRY_NS, false));
                if (optional.isOptional(state)
                        && !optional.progressOf(state).getActionsEnded() // the broker limits the rest
                        && isPastActionLimit(state, nowNs - overdue.sinceNs() - CANCEL_AFTER_NS)) {
                    cancel(state, nowNs);
                }
            }
        }
        tokenFenced.forEach((broker, states) -> grantOverdue(broker, states, nowNs));
    }

    /** The broker calls {@code release}, which may save last, only when a heartbeat tells it that the hand-over is required. */
    private boolean hasTimeForRelease(Overdue overdue, PartitionState state, long nowNs) {
        if (overdue.isRestarted()) {
            return nowNs - overdue.dueNs() < 0;
        }
        if (!optional.progressOf(state).getAwaitedActions()) {
            return false;
        }
        long timeoutNs = state.resource().releaseTimeoutMs(releaseTimeoutMs.getAsLong()) * 1_000_000;
        bySlot.put(state.slot(), new Overdue(state, overdue.sinceNs(), nowNs + NOTICE_NS + timeoutNs, true));
        return true;
    }

    /** The shutdown timeout is read late, because a new controller learns it only with the broker's session. */
    private boolean isPastActionLimit(PartitionState state, long overdueNs) {
        return state.resource().releaseTimeoutMs(releaseTimeoutMs.getAsLong()) + overdueNs / 1_000_000
                >= optional.shutdownTimeoutMs(state.releasing());
    }

    private void cancel(PartitionState state, long nowNs) {
        commands.normal(
                CancelHandOver.of(state),
                nowNs,
                isCancelled -> {
                    if (isCancelled) {
                        LOG.warn(
                                "Cancelled the move of {}, because a guarded action on broker {} has not returned. If it "
                                        + "is a long job, raise the timeout with 'muster resources alter --release-timeout'.",
                                state.name(),
                                state.releasing());
                    } else {
                        optional.require(state);
                    }
                },
                error -> Errors.tell(LOG, error, "Could not cancel the move of " + state.name()));
    }

    private void grantOverdue(int broker, List<PartitionState> tokenFenced, long nowNs) {
        commands.urgent(
                GrantOverdue.of(broker, tokenFenced),
                nowNs,
                done -> {},
                error -> LOG.warn(
                        "Could not reassign the token-fenced partitions that broker {} is late to release; waiting for its "
                                + "acknowledgement or lease expiry: {}",
                        broker,
                        error.getMessage()));
    }

    long nextNs() {
        return bySlot.values().stream().mapToLong(Overdue::dueNs).min().orElse(Long.MAX_VALUE);
    }
}
