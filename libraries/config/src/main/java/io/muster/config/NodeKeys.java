package io.muster.config;

import static io.muster.config.ConfigKey.derived;
import static io.muster.config.ConfigKey.optional;
import static io.muster.config.ConfigKey.required;

import io.muster.net.HostPort;
import java.nio.file.Path;
import java.util.List;
import java.util.Set;

/** Who a node is, and where it listens. */
public final class NodeKeys {
    public static final ConfigKey<Integer> NODE_ID = required(
            "node.id",
            KeyTypes.nodeId(),
            Role.ALL,
            "The id of this node, unique in the cluster. It never changes: formatting writes it into the storage "
                    + "directory. With `auto`, the controller assigns a broker-only node an id of 100000 or more at its first "
                    + "start, and the node stores it in that directory.");

    /** How far a voter's derived {@code listener} port is below its Raft port. */
    public static final int LISTENER_PORT_DISTANCE = 10;

    public static final ConfigKey<String> CLUSTER_NAME = optional(
            "cluster.name",
            KeyTypes.text(),
            Role.ALL,
            "The name of the cluster: the same on all its nodes, and different from that of any other cluster. It determines "
                    + "the cluster id, so it cannot change once the node has joined; a UUID is used as the id itself. With it, a node formats a blank "
                    + "`log.dir`, and derives `process.roles`, `listener`, `advertised.listener` and "
                    + "`controller.quorum.bootstrap.servers` from `controller.quorum.voters` unless they are set "
                    + "(docs/embedding.md). Other libraries use the system property too, so it is ignored if the name is "
                    + "set elsewhere, or if `process.roles` and `listener` are both set.");

    public static final ConfigKey<Set<Role>> PROCESS_ROLES = required(
            "process.roles",
            KeyTypes.roles(),
            Role.ALL,
            "The roles of this node. A `controller` votes in the quorum and may lead it. A `broker` hosts "
                    + "partitions. A node may have both roles: `controller,broker`. Optional with `cluster.name`: a "
                    + "node in `controller.quorum.voters` has both, and any other is a broker.");

    public static final ConfigKey<Path> LOG_DIR = required(
            "log.dir",
            KeyTypes.directory(),
            Role.ALL,
            "The storage directory. Every node keeps its identity here; a voter also keeps the metadata log and its "
                    + "snapshots. Format it once with `muster storage format`, or set `cluster.name`. A relative path is resolved against "
                    + "the working directory of the process.");

    public static final ConfigKey<HostPort> LISTENER = required(
            "listener",
            KeyTypes.endpoint(),
            Role.ALL,
            "The address that this node's gRPC server listens on, for sessions, the metadata feed and "
                    + "administration. `:9090` or `0.0.0.0:9090` listens on all interfaces. The controller also "
                    + "probes this port when the broker stops sending heartbeats, so it stays open as long as the "
                    + "process lives. Optional with `cluster.name`: a voter listens " + LISTENER_PORT_DISTANCE
                    + " below its port in `controller.quorum.voters`. The derived listener binds to the host of "
                    + "`advertised.listener`, or without that key to the listed host, if it is an IP address of this "
                    + "machine. With a host name or behind NAT, it binds to all interfaces.");

    public static final ConfigKey<HostPort> ADVERTISED_LISTENER = derived(
            "advertised.listener",
            KeyTypes.endpoint(),
            "`listener`",
            settings -> settings.find(NodeKeys.LISTENER).filter(listener -> !listener.isWildcard()),
            Role.ALL,
            "The address at which other nodes and tools reach `listener`. Required if `listener` binds to all "
                    + "interfaces, because clients cannot connect to a wildcard address.");

    public static final ConfigKey<HostPort> HTTP_LISTENER = optional(
            "http.listener",
            KeyTypes.endpoint(),
            Role.ALL,
            "The address that serves the status page, `/metrics`, `/routes`, `/livez`, `/readyz`, `/rolloutz` and `/can-stop` over HTTP. If it is not set, "
                    + "they are not served. `/readyz?verbose` also reports settings that differ between nodes (`facts_agree`); "
                    + "they do not make the node unready.");

    /** In the order of the reference page. */
    static final List<ConfigKey<?>> ALL =
            List.of(NODE_ID, CLUSTER_NAME, PROCESS_ROLES, LOG_DIR, LISTENER, ADVERTISED_LISTENER, HTTP_LISTENER);

    private NodeKeys() {}
}
