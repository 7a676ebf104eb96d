package io.muster.quorum;

import io.muster.config.BrokerKeys;
import io.muster.config.QuorumKeys;
import io.muster.config.Settings;
import io.muster.config.Voter;
import io.muster.error.ErrorCode;
import io.muster.error.MusterException;
import io.muster.net.HostPort;
import java.util.List;

/**
 * The settings of a voter. Its identity comes from its storage directory.
 *
 * @param voters the initial voters, including this node, the same list on every one of them; empty for a voter that is added later
 * @param bindHost address that the Raft listener binds to; empty for all
 * @param bindPort port that the Raft listener binds to
 * @param electionTimeoutMinMs lower end of the random time after which a follower without a leader starts an election;
 *     milliseconds
 * @param electionTimeoutMaxMs upper end of that range; milliseconds
 * @param snapshotIntervalEntries the most log entries between two snapshots
 * @param preservedEntries log entries kept before the latest snapshot, so that a voter that was briefly away needs no
 *     snapshot; fewer if they are large
 * @param snapshotsKept number of snapshot files to keep
 * @param segmentBytes size of one Raft log segment
 * @param slowDiskMs a leader transfers leadership when its disk has delayed an entry for this long although the other
 *     voters have stored it; milliseconds
 */
public record QuorumSettings(
        List<Voter> voters,
        String bindHost,
        int bindPort,
        int electionTimeoutMinMs,
        int electionTimeoutMaxMs,
        long snapshotIntervalEntries,
        int preservedEntries,
        int snapshotsKept,
        int segmentBytes,
        long slowDiskMs) {
    /** The share of a lease for which a leader's disk may be behind. */
    private static final int SLOW_DISK_SHARE_OF_LEASE = 5;

    private static final long SLOW_DISK_MS_MIN = 100;
    private static final long SLOW_DISK_MS_MAX = 2_000;
    private static final int SNAPSHOTS_KEPT = 3;
    private static final int PRESERVED_ENTRIES_MIN = 10_000;
    private static final int SEGMENT_BYTES = 16 << 20;

    private static final int APPEND_INTERVAL_MS_MIN = 10;

    /** @throws MusterException INVALID_ARGUMENT */
    public QuorumSettings {
        voters = List.copyOf(voters);
        require(
                electionTimeoutMinMs > 0 && electionTimeoutMaxMs > electionTimeoutMinMs,
                "The election timeout ranges from " + electionTimeoutMinMs + " to " + electionTimeoutMaxMs
                        + " ms; it must be positive and its maximum above its minimum.");
        require(
                snapshotIntervalEntries > 0
                        && preservedEntries >= 0
                        && snapshotsKept > 0
                        && segmentBytes >= 1 << 16
                        && slowDiskMs > 0,
                "The snapshot interval, preserved entries, kept snapshots, segment size or slow-disk time is too "
                        + "small.");
    }

    /**
     * The longest time between two messages from a leader to its followers; milliseconds. Ratis by itself waits for half an election timeout
     * after each reply, which would let the followers' election timers differ by more than one turn.
     */
    public int appendIntervalMs() {
        return Math.max(APPEND_INTERVAL_MS_MIN, (int) (electionTimeoutMinMs * 2L / 5));
    }

    /** How long a leader has to reconnect before its closed connections are a sign of its death; milliseconds. */
    public int reconnectWaitMs() {
        return Math.max(APPEND_INTERVAL_MS_MIN, electionTimeoutMinMs / 20);
    }

    /**
     * After this silence of the leader, its followers start an election one after the other; milliseconds. Ratis by
     * itself starts one after a random time between the minimum and twice the maximum of the election timeout.
     */
    public int leaderSilenceMs() {
        return (electionTimeoutMinMs + electionTimeoutMaxMs) / 2;
    }

    /** The settings of a voter that is configured so. */
    public static QuorumSettings of(Settings settings) {
        HostPort listener = settings.get(QuorumKeys.QUORUM_LISTENER);
        return of(
                settings.find(QuorumKeys.VOTERS).orElse(List.of()),
                listener.isWildcard() ? "" : listener.host(),
                listener.port(),
                settings);
    }

    /** Settings with the documented defaults. */
    public static QuorumSettings of(List<Voter> voters, String bindHost, int bindPort) {
        return of(voters, bindHost, bindPort, Settings.DEFAULTS);
    }

    private static QuorumSettings of(List<Voter> voters, String bindHost, int bindPort, Settings settings) {
        int electionMs = Math.toIntExact(settings.get(QuorumKeys.ELECTION_TIMEOUT_MS));
        long interval = settings.get(QuorumKeys.SNAPSHOT_INTERVAL_BATCHES);
        // The log is kept from one of the older snapshots on, so that history never begins at the newest one.
        long preserved = Math.max(PRESERVED_ENTRIES_MIN, (SNAPSHOTS_KEPT - 1) * interval);
        return new QuorumSettings(
                voters,
                bindHost,
                bindPort,
                electionMs,
                2 * electionMs,
                interval,
                Math.toIntExact(preserved),
                SNAPSHOTS_KEPT,
                SEGMENT_BYTES,
                slowDiskMs(settings.get(BrokerKeys.LEASE_MS)));
    }

    /** For how long a leader's disk may delay an entry that the other voters have stored; milliseconds. */
    public static long slowDiskMs(long leaseMs) {
        return Math.max(SLOW_DISK_MS_MIN, Math.min(SLOW_DISK_MS_MAX, leaseMs / SLOW_DISK_SHARE_OF_LEASE));
    }

    public QuorumSettings withElectionTimeoutMs(int minMs, int maxMs) {
        return new QuorumSettings(
                voters,
                bindHost,
                bindPort,
                minMs,
                maxMs,
                snapshotIntervalEntries,
                preservedEntries,
                snapshotsKept,
                segmentBytes,
                slowDiskMs);
    }

    public QuorumSettings withSnapshots(long intervalEntries, int newPreservedEntries) {
        return new QuorumSettings(
                voters,
                bindHost,
                bindPort,
                electionTimeoutMinMs,
                electionTimeoutMaxMs,
                intervalEntries,
                newPreservedEntries,
                snapshotsKept,
                segmentBytes,
                slowDiskMs);
    }

    public QuorumSettings withSegmentBytes(int newSegmentBytes) {
        return new QuorumSettings(
                voters,
                bindHost,
                bindPort,
                electionTimeoutMinMs,
                electionTimeoutMaxMs,
                snapshotIntervalEntries,
                preservedEntries,
                snapshotsKept,
                newSegmentBytes,
                slowDiskMs);
    }

    /**
     * The voter with this node id.
     *
     * @throws MusterException INVALID_ARGUMENT if there is none
     */
    public Voter voter(int nodeId) {
        return voters.stream()
                .filter(voter -> voter.id() == nodeId)
                .findFirst()
                .orElseThrow(() -> new MusterException(
                        ErrorCode.INVALID_ARGUMENT,
                        "Node " + nodeId + " has the controller role but is not among the voters " + voters
                                + "; add it to controller.quorum.voters on every voter, or remove the controller "
                                + "role from its process.roles."));
    }

    private static void require(boolean holds, String sentence) {
        if (!holds) {
            throw new MusterException(ErrorCode.INVALID_ARGUMENT, sentence);
        }
    }
}
