package io.muster.quorum.leadership;

import static io.muster.quorum.wire.RatisReflection.field;
import static io.muster.quorum.wire.RatisReflection.read;

import io.muster.logging.SafeLogger;
import io.muster.quorum.wire.RaftHeader;
import io.muster.task.Threads;
import java.io.Closeable;
import java.io.IOException;
import java.util.Iterator;
import java.util.Objects;
import java.util.Optional;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.ThreadPoolExecutor;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.locks.LockSupport;
import java.util.function.LongSupplier;
import java.util.function.Supplier;
import org.apache.ratis.grpc.server.GrpcLogAppender;
import org.apache.ratis.grpc.server.GrpcServicesImpl;
import org.apache.ratis.proto.RaftProtos.AppendEntriesRequestProto;
import org.apache.ratis.proto.RaftProtos.InstallSnapshotRequestProto;
import org.apache.ratis.proto.RaftProtos.LogEntryProto;
import org.apache.ratis.server.RaftServer;
import org.apache.ratis.server.leader.FollowerInfo;
import org.apache.ratis.server.leader.LeaderState;
import org.apache.ratis.server.raftlog.RaftLogIOException;
import org.apache.ratis.statemachine.SnapshotInfo;
import org.apache.ratis.thirdparty.com.google.common.base.Throwables;
import org.apache.ratis.thirdparty.com.google.common.collect.Iterators;
import org.apache.ratis.thirdparty.com.google.common.util.concurrent.Uninterruptibles;
import org.apache.ratis.util.IOUtils;
import org.apache.ratis.util.Timestamp;
import org.jspecify.annotations.Nullable;

/**
 * Sends the log to one follower, as {@link CommitTeller} describes, and the commit index by itself when there are no entries to carry it.
 * Requests are created by one thread at a time.
 */
final class LeaderAppender extends GrpcLogAppender {
    private static final SafeLogger LOG = SafeLogger.of(LeaderAppender.class);

    /** After this many intervals without a reply, a follower gets messages only at Ratis's own pace. */
    private static final int UNANSWERED_INTERVALS = 4;

    static final long SERIES_WAIT_MS = 10;

    private final long intervalMs;
    private final Supplier<Optional<LogEntryProto>> committedVoters;
    private final LongSupplier logId;
    private final StagingGate staging;
    private final CreationSeries series;
    private final boolean prefersSnapshot;
    private final ExecutorService reader = Threads.serial("muster-log-reader", new ThreadPoolExecutor.AbortPolicy());
    private volatile boolean couldNotReadLog;
    private volatile long told = -1;
    private volatile @Nullable Timestamp awaitsEntrySince;

    private @Nullable Timestamp seemsLostSince;
    /** Ratis's iterator over the chunks of a snapshot. Used only by the sender. */
    private @Nullable Iterator<?> lastTransfer;

    private volatile @Nullable Thread sender;

    /** Ratis's own heartbeat trigger is cleared outside the lock, so it misses the failure of the second of two streams. */
    private volatile boolean needsNewStream;

    LeaderAppender(
            RaftServer.Division division,
            LeaderState leader,
            FollowerInfo follower,
            long intervalMs,
            Supplier<Optional<LogEntryProto>> committedVoters,
            LongSupplier logId,
            StagingGate staging,
            CreationSeries series,
            boolean prefersSnapshot) {
        super(division, leader, follower);
        this.prefersSnapshot = prefersSnapshot;
        this.intervalMs = intervalMs;
        this.committedVoters = committedVoters;
        this.logId = logId;
        this.staging = staging;
        this.series = series;
    }

    /**
     * Ratis replaces an appender that has failed, but only for a voter of the configuration. For one that is still catching up to be
     * added, it drops the appender, finds no lagging follower, and adds the voter without its log. So such an appender stays, and sends
     * nothing more, until Ratis gives the change up.
     */
    @Override
    public void run() throws IOException {
        sender = Thread.currentThread();
        SnapshotChunks.applyToThisThread();
        try {
            if (isAddingItsFollower()) {
                staging.add(this);
            }
            super.run();
        } catch (IOException | RuntimeException | Error e) {
            couldNotReadLog = e instanceof RaftLogIOException;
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
            closeSnapshotFile();
        }
    }

    boolean couldNotReadLog() {
        return couldNotReadLog;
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

    /**
     * If the previous appender failed on an unreadable segment, a snapshot replaces the entries that it covers. So it does if the entry before
     * the follower's next one is purged: Ratis may assume that the follower has a snapshot there, and the follower would refuse each append.
     */
    @Override
    public @Nullable SnapshotInfo shouldInstallSnapshot() {
        if (prefersSnapshot && !getFollower().hasAttemptedToInstallSnapshot()) {
            SnapshotInfo latest = getServer().getStateMachine().getLatestSnapshot();
            if (latest != null && getFollower().getNextIndex() <= latest.getIndex()) {
                return latest;
            }
        }
        long next = getFollower().getNextIndex();
        return next > 0 && next == getRaftLog().getStartIndex() && getPrevious(next) == null
                ? getServer().getStateMachine().getLatestSnapshot()
                : super.shouldInstallSnapshot();
    }

    /** Ratis would send its newest configuration, which the follower stores as committed although a later leader may discard it. */
    @Override
    public Iterable<InstallSnapshotRequestProto> newInstallSnapshotRequests(String requestId, SnapshotInfo snapshot) {
        LogEntryProto voters = committedVoters.get().orElseThrow();
        Iterator<InstallSnapshotRequestProto> chunks =
                super.newInstallSnapshotRequests(requestId, snapshot).iterator();
        lastTransfer = chunks;
        return () -> Iterators.transform(
                chunks,
                chunk -> chunk.toBuilder()
                        .setServerRequest(RaftHeader.withLogId(chunk.getServerRequest(), logId.getAsLong()))
                        .setLastRaftConfigurationLogEntryProto(voters)
                        .build());
    }

    /** Ratis closes the file only after its last chunk. */
    private void closeSnapshotFile() {
        Iterator<?> chunks = lastTransfer;
        lastTransfer = null;
        if (chunks != null && read(field(chunks.getClass(), "current"), chunks) instanceof Closeable file) {
            IOUtils.cleanup(null, file);
        }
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
        return Math.min(usualMs, intervalMs - getFollower().getLastRpcSendTime().elapsedTimeMs());
    }

    @Override
    public @Nullable AppendEntriesRequestProto newAppendEntriesRequest(long callId, boolean heartbeat)
            throws RaftLogIOException {
        closeSnapshotFile(); // a heartbeat follows each transfer
        rewindToUnacknowledgedEntry();
        // With too many unacknowledged entries, Ratis would answer every reply with another heartbeat.
        if (heartbeat && hasPendingDataRequests() && getHeartbeatWaitTimeMs() > 0) {
            return null;
        }
        boolean isEmpty = heartbeat || needsNewStream;
        AppendEntriesRequestProto request =
                isEmpty || getFollower().getNextIndex() > getRaftLog().getLastCommittedIndex()
                        ? super.newAppendEntriesRequest(callId, isEmpty)
                        : requestOfCommittedEntries(callId);
        needsNewStream = false;
        // While entries are unacknowledged, an empty append would not carry the index.
        if (request == null
                && !hasPendingDataRequests()
                && told < getRaftLog().getLastCommittedIndex()
                && !awaitsEntry()) {
            request = super.newAppendEntriesRequest(callId, true);
        }
        // The request of a deposed leader may combine its entries with its successor's commit index.
        if (request == null || !isRunning()) {
            return null;
        }
        told = Math.max(told, request.getLeaderCommit());
        awaitsEntrySince = null;
        return request.toBuilder()
                .setServerRequest(RaftHeader.withLogId(request.getServerRequest(), logId.getAsLong()))
                .build();
    }

    /**
     * Committed entries may have to be read from the disk. The JDK keeps direct memory of the size of the largest read until its thread
     * ends, and the sender's thread lives for the whole term.
     */
    private @Nullable AppendEntriesRequestProto requestOfCommittedEntries(long callId) throws RaftLogIOException {
        try {
            return Uninterruptibles.getUninterruptibly(
                    reader.submit(() -> super.newAppendEntriesRequest(callId, false)));
        } catch (ExecutionException e) {
            Throwable cause = Objects.requireNonNull(e.getCause());
            Throwables.throwIfInstanceOf(cause, RaftLogIOException.class);
            Throwables.throwIfUnchecked(cause);
            throw new IllegalStateException(e);
        }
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
