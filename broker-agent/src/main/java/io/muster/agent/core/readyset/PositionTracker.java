package io.muster.agent.core.readyset;

import io.muster.agent.Follower;
import io.muster.agent.Ownership;
import io.muster.agent.ReplicationTracker;
import io.muster.agent.core.base.Nanos;
import io.muster.error.ErrorCode;
import io.muster.error.MusterException;
import io.muster.rpc.v1.FollowerLag;
import io.muster.task.PauseDetector;
import io.muster.text.Lengths;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.NavigableMap;
import java.util.TreeMap;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.function.Consumer;
import java.util.function.LongSupplier;
import java.util.function.Supplier;
import java.util.stream.Stream;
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

    /** A leader that begins below the minimum has just been chosen over the others. It gives the controller this long to replace them. */
    private static final long REPAIR_NS = Nanos.ofMillis(60_000);

    private final Ownership ownership;
    private final Consumer<String> resign;
    private final ReadyProposals proposals;
    private final LongSupplier clock;
    private final Runnable wakeAgent;
    private final long maxLagNs;

    /** An earlier leader may have acknowledged everything up to here. */
    private final long firstEnd;

    private final Map<Integer, FollowerProgress> followers = new TreeMap<>();
    private final NavigableMap<Long, CompletableFuture<@Nullable Void>> waiting = new TreeMap<>();
    private final PauseDetector pauses = new PauseDetector(PAUSED_NS);
    private long end;
    private volatile long highWatermark;
    private volatile long nextCheckNs = Nanos.NEVER;
    private long staysUntilNs;
    private boolean closed;

    PositionTracker(
            Ownership ownership,
            Consumer<String> resign,
            ReadyProposals proposals,
            LongSupplier clock,
            Runnable wakeAgent,
            long highWatermark,
            long end,
            Duration maxLag) {
        this.ownership = ownership;
        this.resign = resign;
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
        staysUntilNs = clock.getAsLong() + REPAIR_NS;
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
                for (FollowerProgress progress : followers.values()) {
                    progress.appended(end, newEnd, nowNs);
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
                FollowerProgress progress = progress(follower.nodeId(), nowNs);
                progress.reported(follower, position, admissionPosition(), end, nowNs);
                admitIfCaughtUp(progress, nowNs);
                advance(nowNs);
            }
        }
        proposals.deliver();
        return counts;
    }

    private boolean counts(Follower follower) {
        FollowerProgress known = followers.get(follower.nodeId());
        Follower last = known == null ? null : known.follower();
        return follower.nodeId() != ownership.nodeId()
                && mayBeReplica(follower)
                && !proposals.isOutdated(follower)
                && (last == null || !ReadyProposals.isOlder(follower, last));
    }

    /** A follower's image may be newer than the leader's. */
    private boolean mayBeReplica(Follower follower) {
        ReadyState state = proposals.state();
        return state.replicas().contains(follower.nodeId()) || follower.version() > state.version();
    }

    private FollowerProgress progress(int id, long nowNs) {
        return followers.computeIfAbsent(id, unused -> new FollowerProgress(maxLagNs, end, nowNs));
    }

    private long admissionPosition() {
        return Math.max(highWatermark, firstEnd);
    }

    /** There is no probation if the follower is needed for the minimum: slow writes are better than none. */
    private void admitIfCaughtUp(FollowerProgress progress, long nowNs) {
        Follower follower = progress.follower();
        if (follower == null || progress.position() < admissionPosition() || progress.lags(end, nowNs)) {
            return;
        }
        if (nowNs < progress.probationEndNs() && proposals.required().hasMinimum()) {
            checkAt(progress.probationEndNs());
        } else if (proposals.admitCaughtUp(follower)) {
            wakeAgent.run();
        }
    }

    private void readySetChanged() {
        if (closed) {
            return;
        }
        long nowNs = clock.getAsLong();
        followers.entrySet().removeIf(each -> {
            Follower follower = each.getValue().follower();
            return !proposals.state().replicas().contains(each.getKey())
                    && (follower == null || !mayBeReplica(follower));
        });
        ReadyState state = proposals.state();
        if (state.ready().size() >= state.minReady()) {
            staysUntilNs = Long.MIN_VALUE;
        }
        for (int id : state.replicas()) {
            if (id != ownership.nodeId()) {
                progress(id, nowNs).brokerIs(state.unfenced().getOrDefault(id, FollowerProgress.FENCED), nowNs);
            }
        }
        admitAndAdvance(nowNs);
    }

    private void admitAndAdvance(long nowNs) {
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
                FollowerProgress progress = progress(id, nowNs);
                lowest = Math.min(lowest, progress.position());
                if (!proposals.isEvicting(id)) {
                    checkNs = Math.min(checkNs, progress.lagsAtNs(end));
                }
            }
        }
        if (!required.hasMinimum()) {
            failWaiting(this::belowMinimum);
            if (couldServeAlone(unfencedFollowers().toList())) {
                checkNs = Math.min(checkNs, nowNs + Math.max(SUSPENDED_CHECK_NS, maxLagNs / 2));
            }
        } else if (lowest > highWatermark && ownership.isValid()) {
            highWatermark = lowest;
            Map<Long, CompletableFuture<@Nullable Void>> reached = waiting.headMap(lowest, true);
            reached.values().forEach(proposals::complete);
            reached.clear();
        } else if (lowest > highWatermark) {
            checkNs = Math.min(checkNs, nowNs + SUSPENDED_CHECK_NS);
        }
        if (highWatermark > 0 && !proposals.hasAcknowledged()) {
            proposals.acknowledged();
            wakeAgent.run();
        }
        checkAt(checkNs);
    }

    private void checkAt(long checkNs) {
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

    /** The followers outside the ready set, except fenced ones that have never reported. */
    List<FollowerLag> unreadyFollowers() {
        synchronized (proposals) {
            long nowNs = clock.getAsLong();
            ReadyState state = proposals.state();
            List<FollowerLag> lags = new ArrayList<>();
            followers.forEach((id, progress) -> {
                if (!state.ready().contains(id)
                        && (progress.position() >= 0 || state.unfenced().containsKey(id))) {
                    lags.add(progress.sample(state.adding().contains(id), end, nowNs)
                            .setResourceId(ownership.partition().resourceId())
                            .setPartition(ownership.partition().number())
                            .setBrokerId(id)
                            .build());
                }
            });
            return lags;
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
            if (pauses.excuses(nextCheckNs, nowNs)) {
                followers.values().forEach(progress -> progress.restartTimers(nowNs));
            }
            List<Integer> lagging = proposals.required().replicas().stream()
                    .filter(id -> id != ownership.nodeId()
                            && !proposals.isEvicting(id)
                            && progress(id, nowNs).lags(end, nowNs))
                    .toList();
            isCutOff = (!lagging.isEmpty() || !proposals.required().hasMinimum()) && isCutOff(nowNs);
            if (!isCutOff) {
                for (int id : lagging) {
                    progress(id, nowNs).evicted();
                    var unused = proposals.evict(id, "it has not caught up for " + lag());
                }
                nextCheckNs = Nanos.NEVER;
                admitAndAdvance(nowNs);
            }
        }
        if (isCutOff) {
            resign.accept("no follower has replicated from it for " + lag());
        }
        wakeAgent.run();
        proposals.deliverLater();
    }

    /**
     * True if this leader has no minimum without its silent followers, and they have one without it. One silent follower does not show whose
     * link is broken, and could not accept writes either.
     */
    private boolean isCutOff(long nowNs) {
        ReadyState state = proposals.state();
        List<Integer> silent = unfencedFollowers()
                .filter(id -> progress(id, nowNs).isSilent(state.ready().contains(id), end, nowNs))
                .toList();
        return state.ready().stream().filter(id -> !silent.contains(id)).count() < state.minReady()
                && couldServeAlone(silent)
                && nowNs >= staysUntilNs
                && ownership.isValid();
    }

    private Stream<Integer> unfencedFollowers() {
        ReadyState state = proposals.state();
        return state.replicas().stream()
                .filter(id -> id != ownership.nodeId() && state.unfenced().containsKey(id));
    }

    private boolean couldServeAlone(List<Integer> replicas) {
        ReadyState state = proposals.state();
        return replicas.size() >= state.minReady()
                && replicas.stream()
                        .anyMatch(id ->
                                state.ready().contains(id) || state.eligible().contains(id));
    }

    private String lag() {
        return Lengths.words(Duration.ofNanos(maxLagNs));
    }
}
