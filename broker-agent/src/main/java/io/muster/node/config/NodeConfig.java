package io.muster.node.config;

import io.muster.config.ConfigKey;
import io.muster.config.NodeKeys;
import io.muster.config.QuorumKeys;
import io.muster.config.Role;
import io.muster.config.SecurityKeys;
import io.muster.config.SecurityMode;
import io.muster.config.Settings;
import io.muster.config.StatusPageKeys;
import io.muster.config.Voter;
import io.muster.error.ErrorCode;
import io.muster.error.MusterException;
import io.muster.metadata.storage.ClusterId;
import io.muster.net.HostPort;
import java.nio.file.Path;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/**
 * The configuration of one node, complete and free of contradictions: {@link NodeConfigReader} makes no other. Immutable.
 *
 * <p>Any value is read by its definition, as in {@code config.get(NodeKeys.NODE_ID)}; the values that nearly every reader
 * wants have methods of their own.
 */
public final class NodeConfig {
    private final String source;
    private final Settings settings;
    private final List<EffectiveValue> effective;
    private final List<String> notes;

    NodeConfig(String source, Settings settings, List<EffectiveValue> effective, List<String> notes) {
        this.source = source;
        this.settings = settings;
        this.effective = List.copyOf(effective);
        this.notes = List.copyOf(notes);
    }

    /** Where it was read from: a file, or "the program". */
    public String source() {
        return source;
    }

    /** The value of every key. */
    public Settings settings() {
        return settings;
    }

    /**
     * The value of a key that is required, has a default, or is derived for the roles of this node.
     *
     * @throws IllegalStateException if the key has no value here
     */
    public <T> T get(ConfigKey<T> key) {
        return settings.get(key);
    }

    /** The value of a key, if it has one. */
    public <T> Optional<T> find(ConfigKey<T> key) {
        return settings.find(key);
    }

    public int nodeId() {
        return get(NodeKeys.NODE_ID);
    }

    /** The value of {@code cluster.name}; empty if it is not set. */
    public Optional<String> clusterName() {
        return find(NodeKeys.CLUSTER_NAME);
    }

    /** The id that {@code cluster.name} stands for; empty without a name. */
    public Optional<String> clusterId() {
        return clusterName().map(ClusterId::ofName);
    }

    /**
     * Checks an id that the directory is to be formatted with.
     *
     * @throws MusterException INVALID_ARGUMENT if {@code cluster.name} stands for another, so that the node would refuse the directory
     */
    public void checkClusterId(String given) {
        clusterId().filter(named -> !named.equalsIgnoreCase(given)).ifPresent(named -> {
            throw new MusterException(
                    ErrorCode.INVALID_ARGUMENT,
                    "The cluster id " + given + " contradicts cluster.name, which stands for " + named
                            + "; omit the id, or use it as cluster.name.");
        });
    }

    /** This config with the id that {@code node.id=auto} stands for. */
    public NodeConfig withNodeId(int id) {
        return new NodeConfig(source, settings.with(NodeKeys.NODE_ID, id), effective, notes);
    }

    public Set<Role> roles() {
        return get(NodeKeys.PROCESS_ROLES);
    }

    public boolean isController() {
        return roles().contains(Role.CONTROLLER);
    }

    public boolean isBroker() {
        return roles().contains(Role.BROKER);
    }

    /** The initial voters; empty on a node that is only a broker. */
    public List<Voter> voters() {
        return find(QuorumKeys.VOTERS).orElse(List.of());
    }

    /** gRPC listeners of voters to begin with; may be empty on a voter. */
    public List<HostPort> bootstrapServers() {
        return find(QuorumKeys.BOOTSTRAP_SERVERS).orElse(List.of());
    }

    /** Where this node looks for the controller; never empty. A voter asks itself first, because it knows who leads. */
    public List<HostPort> controllerServers() {
        Stream<HostPort> self = isController() ? Stream.of(advertisedListener()) : Stream.empty();
        return Stream.concat(self, bootstrapServers().stream()).distinct().toList();
    }

    /** The gRPC listeners of other nodes among {@link #bootstrapServers}. */
    public List<HostPort> otherServers() {
        return bootstrapServers().stream()
                .filter(server -> !server.equals(advertisedListener()))
                .toList();
    }

    /** Where the gRPC listener of a voter is, if this config derives the bootstrap servers from Raft addresses. */
    public Optional<HostPort> derivedListenerOf(Voter voter) {
        return isDerived(QuorumKeys.BOOTSTRAP_SERVERS)
                ? HostPort.tryParse(DerivedTopology.listenerOf(voter).toString())
                : Optional.empty();
    }

    private boolean isDerived(ConfigKey<?> key) {
        return effective.stream()
                .anyMatch(value ->
                        value.name().equals(key.name()) && value.source().equals(DerivedTopology.SOURCE));
    }

    /** Where gRPC listens. */
    public HostPort listener() {
        return get(NodeKeys.LISTENER);
    }

    /**
     * Where gRPC also listens, if the derived listener is at an advertised address, and starting nodes look for this voter at another
     * address of this machine: the one in the voter list.
     */
    public Optional<HostPort> bootstrapListener() {
        return Voter.self(settings)
                .filter(self -> isDerived(NodeKeys.LISTENER) && !listener().isWildcard())
                .map(DerivedTopology::listenerOf)
                .filter(listed -> isDerived(QuorumKeys.BOOTSTRAP_SERVERS)
                        || bootstrapServers().contains(listed))
                .filter(listed -> listed.isInterfaceAddress()
                        && !listed.bindAddress().equals(listener().bindAddress()));
    }

    /** Where other nodes find the gRPC listener. */
    public HostPort advertisedListener() {
        return get(NodeKeys.ADVERTISED_LISTENER);
    }

    /** Where other voters reach the Raft listener: a host that all interfaces belong to is known by the gRPC listener. */
    public HostPort quorumEndpoint() {
        HostPort listener = get(QuorumKeys.QUORUM_LISTENER);
        return Voter.self(settings)
                .map(Voter::endpoint)
                .orElseGet(() -> listener.isWildcard()
                        ? new HostPort(advertisedListener().host(), listener.port())
                        : listener);
    }

    /** Where metrics and health are shown; empty when they are not. */
    public Optional<HostPort> httpListener() {
        return find(NodeKeys.HTTP_LISTENER);
    }

    /** A listener that accepts plaintext from other machines, "listener 0.0.0.0:9090"; empty if there is none. */
    public Optional<String> plaintextForOthers() {
        return get(SecurityKeys.MODE) == SecurityMode.OFF
                ? SecurityChecks.exposed(settings::find, roles())
                : Optional.empty();
    }

    public Path logDir() {
        return get(NodeKeys.LOG_DIR);
    }

    /** Every key that this node's roles use, in the order of the reference page, with the source of its value. */
    public List<EffectiveValue> effective() {
        return effective;
    }

    /** What is no problem and should be known: names in the environment that look like keys and are not read. */
    public List<String> notes() {
        return notes;
    }

    /** The address of this node's status page; empty if it serves none. */
    public Optional<String> statusPage() {
        return httpListener()
                .filter(http -> get(StatusPageKeys.ENABLED))
                .map(http -> (get(SecurityKeys.HTTP_TLS) ? "https://" : "http://")
                        + HostPort.format((http.isWildcard() ? advertisedListener() : http).host(), http.port()) + "/");
    }

    /** {@link #controllerServers} as a client takes them: "host:port,host:port". */
    public String controllerAddresses() {
        return controllerServers().stream().map(HostPort::toString).collect(Collectors.joining(","));
    }
}
