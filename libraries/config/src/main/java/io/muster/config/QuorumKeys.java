package io.muster.config;

import static io.muster.config.ConfigKey.derived;
import static io.muster.config.ConfigKey.optional;
import static io.muster.config.ConfigKey.withDefault;

import io.muster.net.HostPort;
import java.util.List;

/** The quorum that keeps the metadata log. */
public final class QuorumKeys {
    public static final ConfigKey<List<Voter>> VOTERS = optional(
            "controller.quorum.voters",
            KeyTypes.voters(),
            Role.VOTERS,
            "The voters as `id@host:port`, the same list on each node that starts the cluster. The port is that of the voter's Raft listener "
                    + "(`quorum.listener`). The listed nodes start a new cluster only if they find no existing log. After that, the log "
                    + "determines the voters: a newly listed node, or one without this key, waits for `muster quorum add-voter`.");

    public static final ConfigKey<List<HostPort>> BOOTSTRAP_SERVERS = optional(
            "controller.quorum.bootstrap.servers",
            KeyTypes.endpoints(),
            Role.ALL,
            "The gRPC addresses (`listener`) of the voters. With a cluster name, they are derived from the voter list. "
                    + "Otherwise a broker that is not a voter requires them, to find the controller. List all voters: a starting "
                    + "broker knows no other addresses, and a voter in a quorum of two or more queries them for the leader and "
                    + "for its own admission.");

    public static final ConfigKey<HostPort> QUORUM_LISTENER = derived(
            "quorum.listener",
            KeyTypes.endpoint(),
            "this node's address in `controller.quorum.voters` if that is an IP address of this host or loopback; otherwise all interfaces, at that port",
            settings -> Voter.self(settings)
                    .map(Voter::endpoint)
                    .map(own ->
                            own.isLoopback() || own.isInterfaceAddress() ? own : new HostPort("0.0.0.0", own.port())),
            Role.VOTERS,
            "The address that the voter's Raft server listens on. The port must match this node's entry in "
                    + "`controller.quorum.voters`.");

    public static final ConfigKey<Boolean> AUTO_JOIN = withDefault(
            "controller.quorum.auto.join.enable",
            KeyTypes.bool(),
            "false",
            Role.VOTERS,
            "Whether a node that is waiting to become a voter joins the quorum automatically, without `muster quorum "
                    + "add-voter`. A voter that lost its disk rejoins without this setting. With TLS, a node that is not "
                    + "yet a voter is accepted only if the voters have this setting too; any node certificate is then enough to "
                    + "become a voter.");

    public static final ConfigKey<Long> REPLACE_AFTER_MS = withDefault(
            "controller.quorum.replace.after.ms",
            KeyTypes.millis(0, 30L * 24 * 3_600_000),
            "0",
            Role.VOTERS,
            "Applies to a spare: a node with the `controller` role that is waiting to become a voter. It replaces a "
                    + "voter that has not responded for this long. `0` disables replacement.");

    public static final ConfigKey<Long> ELECTION_TIMEOUT_MS = withDefault(
            "quorum.election.timeout.ms",
            KeyTypes.millis(50, 600_000),
            "500",
            Role.VOTERS,
            "The minimum time without contact from the leader before a voter starts an election. Elections are "
                    + "staggered, so that only one voter starts at a time; the first usually starts after 1.5 times this value. "
                    + "It must be shorter than `broker.session.timeout.ms`.");

    public static final ConfigKey<Long> SNAPSHOT_INTERVAL_BATCHES = withDefault(
            "snapshot.interval.batches",
            KeyTypes.count(100, 100_000),
            "20000",
            Role.VOTERS,
            "The maximum number of log entries between two snapshots. A snapshot is also taken after 16 MiB of entries, or "
                    + "after the size of the last snapshot if that is more. A restart replays at most about this much. The Raft log "
                    + "is kept for two more snapshots, whatever the history retention is.");

    public static final ConfigKey<Long> HISTORY_RETENTION_MS = withDefault(
            "history.retention.ms",
            KeyTypes.millis(0, 3_650L * 24 * 3_600_000),
            "604800000",
            Role.VOTERS,
            "How long a voter keeps changes for `muster history`, `muster what-if --replay` and `muster log dump`, unless "
                    + "`history.retention.bytes` is reached first. Whole files are deleted, so older changes may remain.");

    public static final ConfigKey<Long> HISTORY_RETENTION_BYTES = withDefault(
            "history.retention.bytes",
            KeyTypes.bytes(0, 1L << 40),
            "268435456",
            Role.VOTERS,
            "The most disk space that a voter uses for history, in addition to the Raft log and its snapshots. The oldest "
                    + "changes are deleted first. `0` keeps only the Raft log.");

    /** In the order of the reference page. */
    static final List<ConfigKey<?>> ALL = List.of(
            VOTERS,
            BOOTSTRAP_SERVERS,
            QUORUM_LISTENER,
            AUTO_JOIN,
            REPLACE_AFTER_MS,
            ELECTION_TIMEOUT_MS,
            SNAPSHOT_INTERVAL_BATCHES,
            HISTORY_RETENTION_MS,
            HISTORY_RETENTION_BYTES);

    private QuorumKeys() {}
}
