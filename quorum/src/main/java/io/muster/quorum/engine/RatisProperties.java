package io.muster.quorum.engine;

import io.muster.quorum.QuorumSettings;
import io.muster.quorum.leadership.SnapshotChunks;
import java.io.File;
import java.nio.file.Path;
import java.util.List;
import java.util.concurrent.TimeUnit;
import org.apache.ratis.RaftConfigKeys;
import org.apache.ratis.conf.RaftProperties;
import org.apache.ratis.grpc.GrpcConfigKeys;
import org.apache.ratis.rpc.SupportedRpcType;
import org.apache.ratis.server.RaftServerConfigKeys;
import org.apache.ratis.util.SizeInBytes;
import org.apache.ratis.util.TimeDuration;

/**
 * All Ratis properties that Muster sets, with the reason for each. The others keep the defaults of Ratis 3.3.
 * Stateless.
 */
final class RatisProperties {
    /** Ratis's own limit for one entry; the codec refuses entries well below it. */
    private static final SizeInBytes APPEND_BYTES = SizeInBytes.valueOf(4L << 20);

    /** A log segment grows in steps of this size. */
    private static final SizeInBytes PREALLOCATED_BYTES = SizeInBytes.valueOf(256L << 10);

    private static final SizeInBytes MESSAGE_BYTES = SizeInBytes.valueOf(16L << 20);

    /** Direct memory, and the least that Ratis accepts: the largest entry with its length and checksum. The default is twice that. */
    private static final SizeInBytes WRITE_BUFFER_BYTES = SizeInBytes.valueOf(APPEND_BYTES.getSize() + 8);

    /** Each thread that reads or writes a chunk keeps direct memory of this size. */
    private static final SizeInBytes SNAPSHOT_CHUNK_BYTES = SizeInBytes.valueOf(128L << 10);

    /** Ratis's limit for chunks in flight, which {@code SnapshotChunks} keeps it from reaching. */
    private static final int SNAPSHOT_CHUNKS_MAX = 240;

    private static final int FIRST_ELECTION_MIN_MS = 150;
    private static final int FIRST_ELECTION_MAX_MS = 300;

    private RatisProperties() {}

    /** The properties of a voter that keeps its Raft files in {@code raftDirectory}. */
    static RaftProperties of(QuorumSettings settings, Path raftDirectory) {
        var p = new RaftProperties();
        rpc(p, settings);
        election(p, settings);
        log(p, settings);
        snapshots(p);
        // both default to /tmp
        RaftServerConfigKeys.setStorageDir(p, List.of(raftDirectory.toFile()));
        RaftServerConfigKeys.setRemovedGroupsDir(
                p, new File(raftDirectory.toFile().getParentFile(), "raft-removed"));
        // retries are answered from the image, and this cache would cost 700 bytes for each entry on every voter
        RaftServerConfigKeys.RetryCache.setExpiryTime(p, ms(2000));
        return p;
    }

    /**
     * Must be called after Ratis has built its server and before it creates the division. Ratis reads one property for two purposes: the
     * server for the JVM pause after which a leader steps down, and the division for the time in which a leader that lost its majority does
     * not become a candidate. Pre-votes make that time unnecessary, and it is an outage if no other voter's log is as long.
     */
    static void beforeDivision(RaftProperties p) {
        RaftServerConfigKeys.LeaderElection.setLeaderStepDownWaitTime(p, TimeDuration.ZERO);
    }

    private static void rpc(RaftProperties p, QuorumSettings settings) {
        // not Netty: no TLS on its RPC path
        RaftConfigKeys.Rpc.setType(p, SupportedRpcType.GRPC);
        if (!settings.bindHost().isEmpty()) {
            GrpcConfigKeys.Server.setHost(p, settings.bindHost());
        }
        GrpcConfigKeys.Server.setPort(p, settings.bindPort());
        GrpcConfigKeys.setMessageSizeMax(p, MESSAGE_BYTES);
        RaftServerConfigKeys.Rpc.setSlownessTimeout(p, ms(10_000));
    }

    private static void election(RaftProperties p, QuorumSettings settings) {
        int min = settings.electionTimeoutMinMs();
        int max = settings.electionTimeoutMaxMs();
        RaftServerConfigKeys.Rpc.setTimeoutMin(p, ms(min));
        RaftServerConfigKeys.Rpc.setTimeoutMax(p, ms(max));
        // at a cold start there is no leader to wait for
        RaftServerConfigKeys.Rpc.setFirstElectionTimeoutMin(p, ms(Math.min(min, FIRST_ELECTION_MIN_MS)));
        RaftServerConfigKeys.Rpc.setFirstElectionTimeoutMax(p, ms(Math.min(max, FIRST_ELECTION_MAX_MS)));
        RaftServerConfigKeys.LeaderElection.setPreVote(p, true);
        // the JVM pause after which a leader steps down; see also beforeDivision
        RaftServerConfigKeys.LeaderElection.setLeaderStepDownWaitTime(p, ms(Math.max(1000, max)));
        // a process that resumes after a long pause should catch up as a follower, not close
        RaftServerConfigKeys.setCloseThreshold(p, TimeDuration.valueOf(1, TimeUnit.HOURS));
    }

    private static void log(RaftProperties p, QuorumSettings settings) {
        // otherwise every commit costs one more entry and fsync
        RaftServerConfigKeys.Log.setLogMetadataEnabled(p, false);
        // both acknowledge before the disk has the entry
        RaftServerConfigKeys.Log.setUnsafeFlushEnabled(p, false);
        RaftServerConfigKeys.Log.setAsyncFlushEnabled(p, false);
        // with it, a follower drops an append that begins where an unfinished one does, and acknowledges all of it
        RaftServerConfigKeys.Log.setAppendEntriesComposeEnabled(p, false);
        // the alternative silently truncates a damaged log
        RaftServerConfigKeys.Log.setCorruptionPolicy(p, RaftServerConfigKeys.Log.CorruptionPolicy.EXCEPTION);
        RaftServerConfigKeys.Log.setSegmentSizeMax(p, SizeInBytes.valueOf(settings.segmentBytes()));
        // each new leader begins a new segment, and its first commit waits until this is on the disks
        RaftServerConfigKeys.Log.setPreallocatedSize(p, PREALLOCATED_BYTES);
        RaftServerConfigKeys.Log.setSegmentCacheNumMax(p, 3);
        RaftServerConfigKeys.Log.Appender.setBufferByteLimit(p, APPEND_BYTES);
        RaftServerConfigKeys.Log.setWriteBufferSize(p, WRITE_BUFFER_BYTES);
        // The default backs off to 5 s, which delays a returning voter. Only the first retries are immediate, because
        // those to a dead leader compete with its successor's first decisions.
        RaftServerConfigKeys.Log.Appender.setRetryPolicy(p, "1ms,4, 50ms,2, 200ms,1000000");
        // the default keeps two appends 1 ms apart, and spins meanwhile; the controller batches its entries itself
        RaftServerConfigKeys.Log.Appender.setWaitTimeMin(p, TimeDuration.ZERO);
    }

    private static void snapshots(RaftProperties p) {
        // LogCompaction decides when to take a snapshot and what to purge
        RaftServerConfigKeys.Snapshot.setAutoTriggerEnabled(p, false);
        RaftServerConfigKeys.Snapshot.setTriggerWhenStopEnabled(p, false);
        RaftServerConfigKeys.Log.setPurgePreservationLogNum(p, 0);
        RaftServerConfigKeys.Log.setPurgeGap(p, 1);
        RaftServerConfigKeys.Log.Appender.setInstallSnapshotEnabled(p, true);
        RaftServerConfigKeys.Log.Appender.setSnapshotChunkSizeMax(p, SNAPSHOT_CHUNK_BYTES);
        // the timeout of a chunk is the product of these two
        GrpcConfigKeys.Server.setInstallSnapshotRequestElementLimit(p, SNAPSHOT_CHUNKS_MAX);
        GrpcConfigKeys.Server.setInstallSnapshotRequestTimeout(p, ms(SnapshotChunks.TIMEOUT_MS / SNAPSHOT_CHUNKS_MAX));
    }

    private static TimeDuration ms(long value) {
        return TimeDuration.valueOf(value, TimeUnit.MILLISECONDS);
    }
}
