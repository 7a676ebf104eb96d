package io.muster.quorum.leadership;

import io.muster.logging.SafeLogger;
import io.muster.quorum.QuorumSettings;
import io.muster.quorum.durability.FollowerStatus;
import io.muster.quorum.durability.MembershipRules;
import io.muster.quorum.wire.QuorumMembers;
import io.muster.task.PauseDetector;
import io.muster.task.Surviving;
import java.util.concurrent.Future;
import java.util.concurrent.RejectedExecutionException;
import java.util.concurrent.ScheduledExecutorService;
import java.util.concurrent.TimeUnit;
import java.util.function.BooleanSupplier;
import org.apache.ratis.protocol.RaftPeer;
import org.apache.ratis.protocol.RaftPeerId;
import org.apache.ratis.server.DivisionInfo;
import org.apache.ratis.server.RaftServer;
import org.apache.ratis.util.Timestamp;
import org.jspecify.annotations.Nullable;

/**
 * Decides when this voter starts an election, in place of Ratis's timer (ADR 5). The followers of a lost leader take turns in the order of
 * their node ids, so that they do not split the vote. Terms, votes and the comparison of logs remain Raft's own.
 *
 * <p>Thread-safe: all state is confined to the executor's single thread.
 */
public final class ElectionTimer {
    private static final SafeLogger LOG = SafeLogger.of(ElectionTimer.class);

    /** The interval of the checks while the quorum has no leader. */
    private static final long LEADERLESS_CHECK_MS = 20;

    private final RaftServer.Division division;
    private final DivisionInfo info;
    private final QuorumSettings settings;
    private final QuorumMembers members;
    private final MembershipRules rules;
    private final PeerTraffic traffic;
    private final ScheduledExecutorService executor;
    private final PauseDetector pauses = new PauseDetector(PauseDetector.DEFAULT_THRESHOLD_NS);

    /** Longer than the heartbeat interval, by which the followers' timers can differ, and shorter than Ratis's own timeout. */
    private final long turnMs;

    private @Nullable Future<?> nextCheck;
    private @Nullable Timeout leaderless;

    /** The last term in which this voter knew a leader. */
    private long lastLedTerm = Long.MIN_VALUE;

    /** A timeout that holds until the next contact. */
    private record Timeout(Timestamp since, long ms) {}

    /** @param executor has one thread, which may block briefly */
    public ElectionTimer(
            RaftServer.Division division,
            QuorumSettings settings,
            QuorumMembers members,
            MembershipRules rules,
            PeerTraffic traffic,
            ScheduledExecutorService executor) {
        this.division = division;
        this.info = division.getInfo();
        this.settings = settings;
        this.members = members;
        this.rules = rules;
        this.traffic = traffic;
        this.executor = executor;
        this.turnMs = Math.max(1, settings.electionTimeoutMinMs() / 2);
    }

    /** Runs until the executor is shut down. */
    public void start() {
        var unused = schedule(() -> checkAfter(0), 0);
    }

    private void checkAfter(long delayMs) {
        if (nextCheck != null) {
            nextCheck.cancel(false);
        }
        long delayNs = TimeUnit.MILLISECONDS.toNanos(delayMs);
        long dueNs = System.nanoTime() + delayNs;
        nextCheck = schedule(
                () -> {
                    long waitMs = turnMs;
                    try {
                        waitMs = Math.min(turnMs, check(pauses.excuses(dueNs, System.nanoTime())));
                    } finally {
                        checkAfter(waitMs);
                    }
                },
                delayNs);
    }

    /** Returns the time until the next check. */
    private long check(boolean wasPaused) {
        if (info.isCandidate()) {
            rules.campaign(false, () -> false); // its configuration may allow that by now
            return members.hasSelf() ? LEADERLESS_CHECK_MS : turnMs;
        }
        FollowerStatus status = rules.takeOverTimer().orElse(null);
        if (status == null || status.isWriting()) {
            return turnMs;
        }
        RaftPeerId leader = info.getLeaderId();
        if (leader != null) {
            lastLedTerm = info.getCurrentTerm();
        }
        if (leader != null && wasPaused) {
            return turnMs; // the leader's messages may be waiting in a socket
        }
        if (leader != null && isLongSilent(leader)) {
            rules.forgetLeader(() -> follows(leader));
        }
        long timeoutMs =
                leader == null ? leaderlessTimeoutMs(status) : settings.leaderSilenceMs() + rankAfter(leader) * turnMs;
        long leftMs = timeoutMs - status.lastContact().elapsedTimeMs();
        if (leftMs > 0) {
            return leader == null ? Math.min(leftMs, LEADERLESS_CHECK_MS) : leftMs;
        }
        if (rules.campaign(false, () -> isUnchanged(status)) && leader != null) {
            LOG.info("Voter {} starts a pre-vote, because leader {} is silent", members.self(), leader);
        }
        return LEADERLESS_CHECK_MS;
    }

    /** Whether all turns are over. Each granted pre-vote restarts the timer, so a voter that cannot win could postpone this one forever. */
    private boolean isLongSilent(RaftPeerId leader) {
        long limitNs = TimeUnit.MILLISECONDS.toNanos(
                settings.leaderSilenceMs() + members.all().size() * turnMs);
        return traffic.lastLedNs(leader.toByteString()).stream()
                .anyMatch(heardNs -> System.nanoTime() - heardNs > limitNs);
    }

    private long leaderlessTimeoutMs(FollowerStatus status) {
        if (members.hasSelf() && division.getRaftConf().getAllPeers().size() == 1) {
            return 0; // Ratis makes even a sole voter step down after a JVM pause
        }
        if (status.hasRejectedCandidate() && members.majority() <= 2 && info.getCurrentTerm() == lastLedTerm + 1) {
            return 0; // the first in line cannot win without this vote
        }
        if (leaderless == null || !leaderless.since().equals(status.lastContact())) {
            leaderless = new Timeout(status.lastContact(), rules.randomTimeoutMs());
        }
        return leaderless.ms();
    }

    /** The number of voters whose turn comes earlier. A voter that is being removed comes last. */
    private long rankAfter(RaftPeerId leader) {
        return members.all().stream()
                .map(RaftPeer::getId)
                .takeWhile(id -> !id.equals(members.self()))
                .filter(id -> !id.equals(leader))
                .count();
    }

    /**
     * The leader {@code dead} has died. May be called again for the same leader. Returns at once.
     *
     * @param stillGone checked again before this voter acts, on a thread that may block briefly
     */
    public void leaderIsGone(int dead, BooleanSupplier stillGone) {
        members.ofNode(dead).ifPresent(leader -> {
            var unused = schedule(() -> succeed(leader, stillGone), traffic.silenceLeftNs(leader.toByteString()));
        });
    }

    /** The first in line skips the pre-vote, which the others would reject until they have their own proof. */
    private void succeed(RaftPeerId leader, BooleanSupplier stillGone) {
        long term = info.getCurrentTerm();
        BooleanSupplier isLost =
                () -> follows(leader) && info.getCurrentTerm() == term && traffic.hasHungUp(leader.toByteString());
        if (!isLost.getAsBoolean() || !stillGone.getAsBoolean()) {
            return;
        }
        lastLedTerm = term;
        long rank = rankAfter(leader);
        if (rank == 0 && rules.campaign(true, isLost)) {
            LOG.info(
                    "Voter {} starts an election in epoch {}, because leader {} is dead",
                    members.self(),
                    term + 1,
                    leader);
        } else {
            rules.takeOverTimer()
                    .filter(status -> isLost.getAsBoolean())
                    .map(FollowerStatus::lastContact)
                    .ifPresent(since -> leaderless = new Timeout(since, since.elapsedTimeMs() + rank * turnMs));
            rules.forgetLeader(isLost);
        }
        checkAfter(0);
    }

    private boolean follows(RaftPeerId leader) {
        return info.isFollower() && leader.equals(info.getLeaderId());
    }

    private boolean isUnchanged(FollowerStatus status) {
        return rules.takeOverTimer().filter(status::equals).isPresent();
    }

    private @Nullable Future<?> schedule(Runnable task, long delayNs) {
        try {
            return executor.schedule(Surviving.failures("the election timer", task), delayNs, TimeUnit.NANOSECONDS);
        } catch (RejectedExecutionException closed) {
            return null;
        }
    }
}
