package io.muster.quorum.leadership;

import io.muster.logging.SafeLogger;
import io.muster.quorum.wire.RatisReflection;
import java.io.IOException;
import java.lang.reflect.Field;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.locks.LockSupport;
import java.util.function.Supplier;
import org.apache.ratis.conf.Parameters;
import org.apache.ratis.grpc.GrpcFactory;
import org.apache.ratis.grpc.server.GrpcLogAppender;
import org.apache.ratis.grpc.server.GrpcServicesImpl;
import org.apache.ratis.proto.RaftProtos.AppendEntriesRequestProto;
import org.apache.ratis.proto.RaftProtos.InstallSnapshotRequestProto;
import org.apache.ratis.proto.RaftProtos.LogEntryProto;
import org.apache.ratis.protocol.RaftPeerId;
import org.apache.ratis.rpc.RpcFactory;
import org.apache.ratis.rpc.RpcType;
import org.apache.ratis.server.RaftServer;
import org.apache.ratis.server.leader.FollowerInfo;
import org.apache.ratis.server.leader.LeaderState;
import org.apache.ratis.server.leader.LogAppender;
import org.apache.ratis.server.raftlog.RaftLogIOException;
import org.apache.ratis.statemachine.SnapshotInfo;
import org.apache.ratis.thirdparty.com.google.common.collect.Iterables;
import org.apache.ratis.util.Timestamp;
import org.jspecify.annotations.Nullable;

/**
 * Lets a leader announce a commit to its followers at once, and send to them at fixed intervals when it is idle.
 *
 * <p>In Raft a follower learns that an entry is committed with the leader's next message. With Ratis 3.3.0 that is the next entry, or
 * the next heartbeat: up to half an election timeout later. A broker that reads from that follower, and must release a
 * partition or take one over, waits just as long. So when the leader has applied an entry and has nothing else to send,
 * it sends an empty append with the commit index. This needs no log entry and no fsync. There is at most one for each
 * follower and commit, and none while entries flow, because they carry the commit index anyway. During a
 * {@link CreationSeries} it waits up to {@link #SERIES_WAIT_MS} for the next entry.
 *
 * <p>Normally an idle leader is silent for half an election timeout. Here it is silent for at most {@link
 * io.muster.quorum.QuorumSettings#appendIntervalMs} while the follower replies, and it reconnects at once
 * when a stream fails, because followers take a closed connection for a sign of death. Thread-safe.
 */
public final class CommitTeller {
    /** After this many intervals without a reply, a follower gets messages only at Ratis's own pace. */
    private static final int UNANSWERED_INTERVALS = 4;

    private static final long SERIES_WAIT_MS = 10;

    /** The latest appender for each follower. Appenders of an earlier leadership do nothing until they are replaced. */
    private final Map<RaftPeerId, LogAppender> appenders = new ConcurrentHashMap<>();

    private final StagingGate staging = new StagingGate();
    private final CreationSeries series = new CreationSeries();
    private final AppendTimeouts timeouts = new AppendTimeouts(System::nanoTime);

    /** Looked up here, so that another version of Ratis fails the start and not the first election. */
    private final Field scheduler = RatisReflection.field(GrpcLogAppender.class, "scheduler");

    private final Field caughtUp = RatisReflection.field(RatisReflection.type("FollowerInfoImpl"), "caughtUp");

    private final long intervalMs;

    private final Supplier<Optional<LogEntryProto>> committedVoters;

    /**
     * @param intervalMs the longest silence of a leader
     * @param committedVoters the last applied configuration
     */
    public CommitTeller(long intervalMs, Supplier<Optional<LogEntryProto>> committedVoters) {
        this.committedVoters = committedVoters;
        this.intervalMs = intervalMs;
    }

    /** An entry was applied on this voter; if it leads, it informs its followers. Never blocks. */
    public void applied() {
        appenders.values().forEach(LogAppender::notifyLogAppender);
    }

    /** Must be told of each entry that this voter appends. */
    public CreationSeries series() {
        return series;
    }

    /** Fails the append requests whose timeout has passed. Must be called periodically, by one thread. */
    void expireRequests() {
        timeouts.runDue();
    }

    /** The appenders of the present leadership, including those for voters that are catching up to be added. */
    List<LogAppender> runningAppenders() {
        return appenders.values().stream().filter(LogAppender::isRunning).toList();
    }

    /** Connects this object to the server that is built with {@code parameters} and {@link Transport}. */
    public void giveTo(Parameters parameters) {
        parameters.put(CommitTeller.class.getName(), this, CommitTeller.class);
    }

    /** Ratis's gRPC transport with another appender for leaders. Ratis creates it by class name. */
    public static final class Transport implements RpcType {
        public Transport() {}

        @Override
        public String name() {
            return Transport.class.getName();
        }

        @Override
        public RpcFactory newFactory(Parameters parameters) {
            return new Factory(parameters, parameters.get(CommitTeller.class.getName(), CommitTeller.class));
        }
    }

    private static final class Factory extends GrpcFactory {
        private final CommitTeller teller;

        Factory(Parameters parameters, CommitTeller teller) {
            super(parameters);
            this.teller = teller;
        }

        @Override
        public LogAppender newLogAppender(RaftServer.Division division, LeaderState leader, FollowerInfo follower) {
            // Ratis takes the follower of a restarted appender for a new voter: it resends the whole log, and drops
            // the appender when a voter change fails. Start it as at the beginning of a term.
            boolean isRestart = leader.isFollowerBootstrapping(follower)
                    && division.getRaftConf().getPeer(follower.getId()) != null;
            if (isRestart) {
                RatisReflection.write(teller.caughtUp, follower, true);
                follower.setNextIndex(division.getRaftLog().getNextIndex());
            }
            LogAppender appender = new Appender(division, leader, follower, teller, isRestart);
            teller.appenders.put(follower.getId(), appender);
            return appender;
        }
    }

    /**
     * Sends the commit index by itself when there are no entries to carry it. Requests are created by one thread at a
     * time.
     */
    private static final class Appender extends GrpcLogAppender {
        private static final SafeLogger LOG = SafeLogger.of(CommitTeller.class);

        private final long intervalMs;
        private final Supplier<Optional<LogEntryProto>> committedVoters;
        private final StagingGate staging;
        private final CreationSeries series;
        private final boolean isRestart;
        private volatile long told = -1;
        private volatile @Nullable Timestamp awaitsEntrySince;

        private @Nullable Timestamp seemsLostSince;
        private volatile @Nullable Thread sender;

        /** Ratis's own heartbeat trigger is cleared outside the lock, so it misses the failure of the second of two streams. */
        private volatile boolean needsNewStream;

        Appender(
                RaftServer.Division division,
                LeaderState leader,
                FollowerInfo follower,
                CommitTeller teller,
                boolean isRestart) {
            super(division, leader, follower);
            this.isRestart = isRestart;
            this.intervalMs = teller.intervalMs;
            this.committedVoters = teller.committedVoters;
            this.staging = teller.staging;
            this.series = teller.series;
            RatisReflection.write(teller.scheduler, this, teller.timeouts);
        }

        /**
         * Ratis replaces an appender that has failed, but only for a voter of the configuration. For one that is still catching up to be
         * added, it drops the appender, finds no lagging follower, and adds the voter without its log. So such an appender stays, and sends
         * nothing more, until Ratis gives the change up.
         */
        @Override
        public void run() throws IOException {
            sender = Thread.currentThread();
            try {
                if (isAddingItsFollower()) {
                    staging.add(this);
                }
                super.run();
            } catch (IOException | RuntimeException | Error e) {
                if (isAddingItsFollower()) {
                    LOG.warn("Could not send the log to the new voter {}: {}", getFollowerId(), e.toString());
                }
                while (isAddingItsFollower()) {
                    LockSupport.parkNanos(TimeUnit.MILLISECONDS.toNanos(intervalMs));
                    checkStaging();
                }
                throw e;
            } finally {
                staging.remove(this);
            }
        }

        /** Ratis calls this after each request and reply, without a lock. */
        @Override
        public long getWaitTimeMs() {
            if (isAddingItsFollower()) {
                checkStaging();
            } else {
                staging.remove(this);
            }
            long usualMs = super.getWaitTimeMs();
            Timestamp since = awaitsEntrySince;
            return since == null ? usualMs : Math.min(usualMs, Math.max(1, SERIES_WAIT_MS - since.elapsedTimeMs()));
        }

        private void checkStaging() {
            staging.update(this);
            // A busy leader checks the progress of a new voter only after this event.
            getLeaderState().onFollowerSuccessAppendEntries(getFollower());
        }

        /** The previous appender may have failed on an unreadable segment, so a snapshot replaces the entries that it covers. */
        @Override
        public @Nullable SnapshotInfo shouldInstallSnapshot() {
            if (isRestart && !getFollower().hasAttemptedToInstallSnapshot()) {
                SnapshotInfo latest = getServer().getStateMachine().getLatestSnapshot();
                if (latest != null && getFollower().getNextIndex() <= latest.getIndex()) {
                    return latest;
                }
            }
            return super.shouldInstallSnapshot();
        }

        /** Ratis would send its newest configuration, which the follower stores as committed although a later leader may discard it. */
        @Override
        public Iterable<InstallSnapshotRequestProto> newInstallSnapshotRequests(
                String requestId, SnapshotInfo snapshot) {
            LogEntryProto voters = committedVoters.get().orElseThrow();
            return Iterables.transform(
                    super.newInstallSnapshotRequests(requestId, snapshot),
                    chunk -> chunk.toBuilder()
                            .setLastRaftConfigurationLogEntryProto(voters)
                            .build());
        }

        /** Ratis has no hook for a failed stream, but only its reset calls this on another thread. The retry policy still applies. */
        @Override
        public GrpcServicesImpl getServerRpc() {
            if (sender != null
                    && !Thread.currentThread().equals(sender)
                    && getFollower().getLastRpcResponseTime().elapsedTimeMs() < 2 * intervalMs) {
                needsNewStream = true;
                notifyLogAppender();
            }
            return super.getServerRpc();
        }

        private boolean isAddingItsFollower() {
            return isRunning() && getServer().getRaftConf().getPeer(getFollowerId()) == null;
        }

        @Override
        public long getHeartbeatWaitTimeMs() {
            long usualMs = needsNewStream ? 0 : super.getHeartbeatWaitTimeMs();
            long unansweredMs = getFollower().getLastRpcResponseTime().elapsedTimeMs();
            if (unansweredMs > UNANSWERED_INTERVALS * intervalMs) {
                return usualMs; // further messages would only queue behind it
            }
            return Math.min(
                    usualMs, intervalMs - getFollower().getLastRpcSendTime().elapsedTimeMs());
        }

        @Override
        public @Nullable AppendEntriesRequestProto newAppendEntriesRequest(long callId, boolean heartbeat)
                throws RaftLogIOException {
            rewindToUnacknowledgedEntry();
            // With too many unacknowledged entries, Ratis would answer every reply with another heartbeat.
            if (heartbeat && hasPendingDataRequests() && getHeartbeatWaitTimeMs() > 0) {
                return null;
            }
            AppendEntriesRequestProto request = super.newAppendEntriesRequest(callId, heartbeat || needsNewStream);
            needsNewStream = false;
            // While entries are unacknowledged, an empty append would not carry the index.
            if (request == null
                    && !hasPendingDataRequests()
                    && told < getRaftLog().getLastCommittedIndex()
                    && !awaitsEntry()) {
                request = super.newAppendEntriesRequest(callId, true);
            }
            if (request != null) {
                told = Math.max(told, request.getLeaderCommit());
                awaitsEntrySince = null;
            }
            return request;
        }

        private boolean awaitsEntry() {
            if (!series.isOnlyNews(told, getRaftLog().getLastCommittedIndex())) {
                return false;
            }
            Timestamp since = Objects.requireNonNullElseGet(awaitsEntrySince, Timestamp::currentTime);
            awaitsEntrySince = since;
            return since.elapsedTimeMs() < SERIES_WAIT_MS;
        }

        /**
         * If the acknowledgement of the last entry is lost, Ratis does not send that entry again, and a reply to a heartbeat acknowledges
         * nothing. The entry would stay uncommitted until the next one is appended; if it is the first of the term, there is no next one.
         */
        private void rewindToUnacknowledgedEntry() {
            long last = getRaftLog().getNextIndex() - 1;
            boolean seemsLost = !hasPendingDataRequests()
                    && getFollower().getNextIndex() > last
                    && Math.max(getFollower().getMatchIndex(), getRaftLog().getLastCommittedIndex()) < last;
            // It also seems so for a moment while Ratis handles a reply, which it does without the lock.
            if (!seemsLost) {
                seemsLostSince = null;
            } else if (seemsLostSince == null) {
                seemsLostSince = Timestamp.currentTime();
            } else if (seemsLostSince.elapsedTimeMs() >= intervalMs) {
                getFollower().setNextIndex(last);
            }
        }
    }
}
