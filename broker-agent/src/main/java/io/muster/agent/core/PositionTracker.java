package io.muster.agent.core;

import io.muster.agent.Follower;
import io.muster.agent.Ownership;
import io.muster.agent.ReplicationTracker;
import io.muster.error.ErrorCode;
import io.muster.error.MusterException;
import io.muster.rpc.v1.FollowerLag;
import io.muster.text.Lengths;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.NavigableMap;
import java.util.TreeMap;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.function.LongSupplier;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/**
 * The {@link ReplicationTracker} of one ownership. It has no thread: the agent calls {@link #check} when a follower's time is up, and is woken
 * only if no check is scheduled, so neither an idle nor a busy partition costs it more than one check for each lag time. Thread-safe, by the
 * monitor of its {@link ReadyProposals}: the high watermark cannot advance between finding a follower caught up and making it required.
 */
final class PositionTracker implements ReplicationTracker {
    /** A check that is this late shows that this process was paused, and that reports may be waiting in its sockets. */
    private static final long PAUSED_NS = Nanos.ofMillis(500);

    /** While writes wait for a suspended ownership, it is looked at this often. */
    private static final long SUSPENDED_CHECK_NS = Nanos.ofMillis(50);

    /** How far one follower is. It lags from {@link #sinceNs} until it reaches {@link #goal}, which was the leader's end then. */
    private static final class Progress {
        private @Nullable Follower follower;
        private long position = -1;
        private long goal;
        private long sinceNs;
        private long heardNs;

        Progress(long end, long nowNs) {
            aimAt(end, nowNs);
            heardNs = nowNs;
        }

        void aimAt(long end, long nowNs) {
            goal = end;
            sinceNs = nowNs;
        }
    }

    private final Ownership ownership;
    private final ReadyProposals proposals;
    private final LongSupplier clock;
    private final Runnable wakeAgent;
    private final long maxLagNs;

    /** An earlier leader may have acknowledged everything up to here. */
    private final long firstEnd;

    private final Map<Integer, Progress> followers = new TreeMap<>();
    private final NavigableMap<Long, CompletableFuture<@Nullable Void>> waiting = new TreeMap<>();
    private long end;
    private volatile long highWatermark;
    private volatile long nextCheckNs = Nanos.NEVER;
    private boolean wasPaused;
    private boolean closed;

    PositionTracker(
            Ownership ownership,
            ReadyProposals proposals,
            LongSupplier clock,
            Runnable wakeAgent,
            long highWatermark,
            long end,
            Duration maxLag) {
        this.ownership = ownership;
        this.proposals = proposals;
        this.clock = clock;
        this.wakeAgent = wakeAgent;
        this.highWatermark = highWatermark;
        this.firstEnd = end;
        this.end = end;
        this.maxLagNs = maxLag.toNanos();
    }

    /** Under the monitor. */
    void start() {
        proposals.onChange(this::readySetChanged);
        readySetChanged();
    }

    /** Under the monitor. */
    void close() {
        closed = true;
        nextCheckNs = Nanos.NEVER;
        failWaiting(() -> ReadySetHandle.released(ownership));
    }

    @Override
    public void appended(long newEnd) {
        synchronized (proposals) {
            if (newEnd > end) {
                long nowNs = clock.getAsLong();
                for (Progress progress : followers.values()) {
                    if (progress.position >= end) {
                        progress.aimAt(newEnd, nowNs);
                    }
                }
                end = newEnd;
                advance(nowNs);
            }
        }
        proposals.deliver();
    }

    @Override
    public boolean replicated(Follower follower, long position) {
        if (position < 0) {
            throw new IllegalArgumentException("Broker " + follower.nodeId() + " cannot be at position " + position
                    + " of " + ownership.partition() + "; an empty log ends at 0.");
        }
        boolean counts;
        synchronized (proposals) {
            counts = !closed && counts(follower);
            if (counts) {
                long nowNs = clock.getAsLong();
                admitIfCaughtUp(note(follower, position, nowNs), nowNs);
                advance(nowNs);
            }
        }
        proposals.deliver();
        return counts;
    }

    private boolean counts(Follower follower) {
        Progress known = followers.get(follower.nodeId());
        return follower.nodeId() != ownership.nodeId()
                && mayBeReplica(follower)
                && !proposals.isOutdated(follower)
                && (known == null || known.follower == null || !ReadyProposals.isOlder(follower, known.follower));
    }

    /** A follower's image may be newer than the leader's. */
    private boolean mayBeReplica(Follower follower) {
        ReadyState state = proposals.state();
        return state.replicas().contains(follower.nodeId()) || follower.version() > state.version();
    }

    private Progress note(Follower follower, long position, long nowNs) {
        Progress progress = progress(follower.nodeId(), nowNs);
        // Reports under one view may overtake each other. Under a newer view, the follower may have less than before.
        progress.position = follower.equals(progress.follower) ? Math.max(progress.position, position) : position;
        progress.follower = follower;
        progress.heardNs = nowNs;
        if (progress.position >= progress.goal) {
            progress.aimAt(end, nowNs);
        }
        return progress;
    }

    private Progress progress(int id, long nowNs) {
        return followers.computeIfAbsent(id, unused -> new Progress(end, nowNs));
    }

    private void admitIfCaughtUp(Progress progress, long nowNs) {
        Follower follower = progress.follower;
        if (follower != null
                && progress.position >= Math.max(highWatermark, firstEnd)
                && !lags(progress, maxLagNs, nowNs)
                && proposals.admitCaughtUp(follower)) {
            wakeAgent.run();
        }
    }

    private boolean lags(Progress progress, long forNs, long nowNs) {
        return progress.position < end && nowNs - progress.sinceNs >= forNs;
    }

    private void readySetChanged() {
        if (closed) {
            return;
        }
        long nowNs = clock.getAsLong();
        followers.entrySet().removeIf(each -> {
            Follower follower = each.getValue().follower;
            return !proposals.state().replicas().contains(each.getKey())
                    && (follower == null || !mayBeReplica(follower));
        });
        List.copyOf(followers.values()).forEach(progress -> admitIfCaughtUp(progress, nowNs));
        advance(nowNs);
    }

    @Override
    public long highWatermark() {
        return highWatermark;
    }

    @Override
    public CompletionStage<@Nullable Void> committed(long position) {
        CompletableFuture<@Nullable Void> stage;
        synchronized (proposals) {
            if (position <= highWatermark) {
                return CompletableFuture.completedFuture(null);
            } else if (closed) {
                return CompletableFuture.failedFuture(ReadySetHandle.released(ownership));
            }
            stage = waiting.computeIfAbsent(position, unused -> new CompletableFuture<>());
            advance(clock.getAsLong());
        }
        proposals.deliver();
        return stage.copy();
    }

    /** Moves the high watermark as far as the required replicas are, and schedules a check for the first that is behind. */
    private void advance(long nowNs) {
        if (closed) {
            return;
        }
        ReadyProposals.Required required = proposals.required();
        long lowest = end;
        long checkNs = Nanos.NEVER;
        for (int id : required.replicas()) {
            if (id != ownership.nodeId()) {
                Progress progress = progress(id, nowNs);
                lowest = Math.min(lowest, progress.position);
                if (progress.position < end && !proposals.isEvicting(id)) {
                    checkNs = Math.min(checkNs, progress.sinceNs + maxLagNs);
                }
            }
        }
        if (!required.hasMinimum()) {
            failWaiting(this::belowMinimum);
        } else if (lowest > highWatermark && ownership.isValid()) {
            highWatermark = lowest;
            Map<Long, CompletableFuture<@Nullable Void>> reached = waiting.headMap(lowest, true);
            reached.values().forEach(proposals::complete);
            reached.clear();
        } else if (lowest > highWatermark) {
            checkNs = Math.min(checkNs, nowNs + SUSPENDED_CHECK_NS);
        }
        if (checkNs < nextCheckNs) {
            nextCheckNs = checkNs;
            wakeAgent.run();
        }
    }

    private MusterException belowMinimum() {
        return new MusterException(
                ErrorCode.UNAVAILABLE,
                ownership.partition()
                        + " has fewer ready replicas than its minimum, so the write was not acknowledged. Retry when a follower has caught up.");
    }

    private void failWaiting(Supplier<RuntimeException> why) {
        waiting.values().forEach(stage -> proposals.fail(stage, why));
        waiting.clear();
    }

    /** The followers outside the ready set that have reported a position. */
    List<FollowerLag> unreadyFollowers() {
        synchronized (proposals) {
            return followers.entrySet().stream()
                    .filter(each -> each.getValue().position >= 0
                            && !proposals.state().ready().contains(each.getKey()))
                    .map(each -> FollowerLag.newBuilder()
                            .setResourceId(ownership.partition().resourceId())
                            .setPartition(ownership.partition().number())
                            .setBrokerId(each.getKey())
                            .setLag(Math.max(0, end - each.getValue().position))
                            .build())
                    .toList();
        }
    }

    long nextCheckNs() {
        return nextCheckNs;
    }

    void check(long nowNs) {
        boolean isCutOff;
        synchronized (proposals) {
            if (nowNs < nextCheckNs) {
                return;
            }
            // Not twice in a row, or a leader that is always late would never evict.
            wasPaused = !wasPaused && nowNs - nextCheckNs > PAUSED_NS;
            if (wasPaused) {
                followers.values().forEach(progress -> progress.sinceNs = nowNs);
            }
            List<Integer> lagging = proposals.required().replicas().stream()
                    .filter(id -> id != ownership.nodeId()
                            && !proposals.isEvicting(id)
                            && lags(progress(id, nowNs), maxLagNs, nowNs))
                    .toList();
            isCutOff = !lagging.isEmpty() && isCutOff(nowNs);
            if (!isCutOff) {
                for (int id : lagging) {
                    var unused = proposals.evict(id, "it has not caught up for " + lag());
                }
                nextCheckNs = Nanos.NEVER;
                advance(nowNs);
            }
        }
        if (isCutOff) {
            ownership.giveUp("no follower has replicated from it for " + lag());
        }
        wakeAgent.run();
        proposals.deliverLater();
    }

    /** True if evicting would stop the writes, although the ready followers are enough by themselves and have all fallen silent together. */
    private boolean isCutOff(long nowNs) {
        ReadyState state = proposals.state();
        return state.minReady() > 1
                && state.ready().size() > state.minReady()
                && ownership.isValid()
                && state.ready().stream()
                        .filter(id -> id != ownership.nodeId())
                        .map(id -> progress(id, nowNs))
                        .allMatch(progress ->
                                lags(progress, maxLagNs / 2, nowNs) && nowNs - progress.heardNs >= maxLagNs / 2);
    }

    private String lag() {
        return Lengths.words(Duration.ofNanos(maxLagNs));
    }
}
