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
            "The initial voters as `id@host:port`, the same list on every voter. The port is that of the voter's Raft "
                    + "listener (`quorum.listener`). "
                    + "A node that is to vote in a cluster that runs already has no such list, and waits for "
                    + "`muster quorum add-voter`. Once a voter has a log, the log says who votes.");

    public static final ConfigKey<List<HostPort>> BOOTSTRAP_SERVERS = optional(
            "controller.quorum.bootstrap.servers",
            KeyTypes.endpoints(),
            Role.ALL,
            "The gRPC addresses (`listener`) of the voters. A broker that is not a voter finds the controller "
                    + "through them: it must set this key, and some of the voters are enough. A voter in a quorum of "
                    + "two or more must list all voters: it asks them who leads, and whether it may vote.");

    public static final ConfigKey<HostPort> QUORUM_LISTENER = derived(
            "quorum.listener",
            KeyTypes.endpoint(),
            "all interfaces, at this node's port in `controller.quorum.voters`; loopback if its address there is loopback",
            settings -> Voter.self(settings)
                    .map(Voter::endpoint)
                    .map(own -> own.isLoopback() ? own : new HostPort("0.0.0.0", own.port())),
            Role.VOTERS,
            "The address that the voter's Raft server listens on. The port must match this node's entry in "
                    + "`controller.quorum.voters`.");

    public static final ConfigKey<Boolean> AUTO_JOIN = withDefault(
            "controller.quorum.auto.join.enable",
            KeyTypes.bool(),
            "false",
            Role.VOTERS,
            "With `true`, a node that waits to vote asks for it by itself, and needs no `muster quorum add-voter`. So a voter "
                    + "that lost its disk comes back with an empty one. With TLS, a node that is no voter yet "
                    + "is accepted only if the voters have this setting too; then every node certificate can become a voter.");

    public static final ConfigKey<Long> REPLACE_AFTER_MS = withDefault(
            "controller.quorum.replace.after.ms",
            KeyTypes.millis(0, 30L * 24 * 3_600_000),
            "0",
            Role.VOTERS,
            "For a node that stands by: it has the role `controller` and waits to vote. If a voter has not answered for so long, "
                    + "this node takes its place. `0` turns that off.");

    public static final ConfigKey<Long> ELECTION_TIMEOUT_MS = withDefault(
            "quorum.election.timeout.ms",
            KeyTypes.millis(50, 600_000),
            "500",
            Role.VOTERS,
            "How long a voter waits at least without hearing from the leader before it starts an election. The voters "
                    + "take turns, so that only one starts at a time; the first usually starts after one and a half times "
                    + "this value. It must be shorter than `broker.session.timeout.ms`.");

    public static final ConfigKey<Long> SNAPSHOT_INTERVAL_BATCHES = withDefault(
            "snapshot.interval.batches",
            KeyTypes.count(100, 100_000),
            "20000",
            Role.VOTERS,
            "The number of log entries between two snapshots. A restart replays at most about this many. The log is "
                    + "kept for two more snapshots; that is how far back `muster history` goes.");

    /** In the order of the reference page. */
    static final List<ConfigKey<?>> ALL = List.of(
            VOTERS,
            BOOTSTRAP_SERVERS,
            QUORUM_LISTENER,
            AUTO_JOIN,
            REPLACE_AFTER_MS,
            ELECTION_TIMEOUT_MS,
            SNAPSHOT_INTERVAL_BATCHES);

    private QuorumKeys() {}
}
