package io.muster.node.config;

import io.muster.config.ConfigKey;
import io.muster.config.NodeKeys;
import io.muster.config.QuorumKeys;
import io.muster.config.Role;
import io.muster.config.Voter;
import io.muster.net.HostPort;
import io.muster.net.NodeId;
import io.muster.node.config.ConfigLayers.Written;
import java.net.InetAddress;
import java.net.UnknownHostException;
import java.util.List;
import java.util.Optional;
import java.util.stream.Collectors;

/**
 * Fills in the roles and addresses that a config with {@code cluster.name} leaves out, from its list of voters. Nodes of different versions
 * derive each other's addresses, so these rules must never change.
 */
final class DerivedTopology {
    /** The keys that a node needs unless they are derived. */
    static final List<ConfigKey<?>> REQUIRED_OTHERWISE = List.of(NodeKeys.PROCESS_ROLES, NodeKeys.LISTENER);

    static final String SOURCE = "derived from " + QuorumKeys.VOTERS.name();

    private final ConfigDraft draft;
    private final List<Voter> voters;
    private final Optional<Voter> self;

    private DerivedTopology(ConfigDraft draft, List<Voter> voters) {
        this.draft = draft;
        this.voters = voters;
        this.self = Voter.self(draft.settings());
    }

    /** Derives what {@code draft} lacks, or reports why it cannot. */
    static void complete(ConfigDraft draft) {
        if (!draft.isSet(QuorumKeys.VOTERS)) {
            REQUIRED_OTHERWISE.stream()
                    .filter(key -> !draft.isSet(key))
                    .forEach(key -> draft.problem(
                            key, "required because controller.quorum.voters is not set; set one of the two"));
            boolean isController = draft.find(NodeKeys.PROCESS_ROLES)
                    .filter(roles -> roles.contains(Role.CONTROLLER))
                    .isPresent();
            if (isController && !draft.isSet(QuorumKeys.QUORUM_LISTENER)) {
                draft.problem(QuorumKeys.QUORUM_LISTENER, "required on a controller without controller.quorum.voters");
            }
        } else if (draft.find(NodeKeys.NODE_ID).isPresent()) {
            draft.find(QuorumKeys.VOTERS)
                    .filter(voters -> !voters.isEmpty())
                    .ifPresent(voters -> new DerivedTopology(draft, voters).run());
        }
    }

    private void run() {
        if (!draft.isSet(QuorumKeys.BOOTSTRAP_SERVERS) || !draft.isSet(NodeKeys.LISTENER)) {
            List<String> problems = voters.stream()
                    .flatMap(voter -> portProblem(listenerOf(voter), "voter " + voter).stream())
                    .toList();
            problems.forEach(problem -> draft.problem(
                    QuorumKeys.VOTERS,
                    problem + ". A voter's listener is " + NodeKeys.LISTENER_PORT_DISTANCE
                            + " below its port in this list; choose other ports"));
            if (!problems.isEmpty()) {
                return;
            }
        }
        derive(NodeKeys.PROCESS_ROLES, self.isPresent() ? "controller,broker" : "broker");
        self.ifPresentOrElse(this::deriveVoterListener, this::deriveBrokerListener);
        derive(
                QuorumKeys.BOOTSTRAP_SERVERS,
                voters.stream().map(this::serverOf).map(HostPort::toString).collect(Collectors.joining(",")));
    }

    static HostPort listenerOf(Voter voter) {
        return new HostPort(voter.endpoint().host(), voter.endpoint().port() - NodeKeys.LISTENER_PORT_DISTANCE);
    }

    private HostPort serverOf(Voter voter) {
        return self.equals(Optional.of(voter))
                ? draft.find(NodeKeys.ADVERTISED_LISTENER).orElse(listenerOf(voter))
                : listenerOf(voter);
    }

    private void deriveVoterListener(Voter voter) {
        HostPort expected = listenerOf(voter);
        derive(
                NodeKeys.LISTENER,
                expected.isLoopback() ? expected.toString() : bindAddress(Optional.of(expected), expected.port()));
        wildcardListener()
                .ifPresent(listener ->
                        derive(NodeKeys.ADVERTISED_LISTENER, HostPort.format(expected.host(), listener.port())));
        HostPort actual = serverOf(voter);
        if (voters.size() > 1 && actual.port() != expected.port() && !draft.isSet(QuorumKeys.BOOTSTRAP_SERVERS)) {
            draft.problem(
                    QuorumKeys.BOOTSTRAP_SERVERS,
                    "required on all nodes, because this voter is at " + actual + " but the others would derive "
                            + expected + "; list the listener of every voter");
        }
    }

    private void deriveBrokerListener() {
        Voter first = voters.get(0);
        if (!draft.isSet(NodeKeys.LISTENER)) {
            if (voters.stream().allMatch(voter -> voter.endpoint().isLoopback())) {
                deriveListenerBeside(first);
            } else {
                derive(
                        NodeKeys.LISTENER,
                        bindAddress(Optional.empty(), listenerOf(first).port()));
            }
        }
        if (!draft.isSet(NodeKeys.ADVERTISED_LISTENER)) {
            wildcardListener()
                    .ifPresent(listener -> hostName()
                            .flatMap(host -> HostPort.tryParse(HostPort.format(host, listener.port())))
                            .filter(address -> !address.isLoopback())
                            .ifPresent(address -> draft.put(
                                    NodeKeys.ADVERTISED_LISTENER, new Written(address.toString(), "host name"))));
        }
    }

    /** All nodes share this machine, so the node id tells their ports apart. */
    private void deriveListenerBeside(Voter first) {
        int id = draft.settings().get(NodeKeys.NODE_ID);
        if (id == NodeId.AUTO) {
            draft.problem(NodeKeys.LISTENER, "required with node.id=auto if the voters are on loopback");
            return;
        }
        HostPort base = listenerOf(first);
        HostPort own = new HostPort(base.host(), base.port() + id - first.id());
        portProblem(own, "node " + id)
                .or(() -> voters.stream()
                        .filter(voter -> clash(own, listenerOf(voter)))
                        .findFirst()
                        .map(voter -> "the derived listener " + own + " is also that of voter " + voter))
                .ifPresentOrElse(
                        problem -> draft.problem(NodeKeys.LISTENER, problem + "; set it to a free port"),
                        () -> derive(NodeKeys.LISTENER, own.toString()));
    }

    private Optional<String> portProblem(HostPort listener, String owner) {
        String subject = "the derived listener " + listener + " of " + owner;
        if (HostPort.tryParse(listener.toString()).isEmpty()) {
            return Optional.of(subject + " has no valid port");
        }
        return voters.stream()
                .filter(voter -> clash(listener, voter.endpoint()))
                .findFirst()
                .map(voter -> subject + " conflicts with the Raft port of voter " + voter);
    }

    private static boolean clash(HostPort one, HostPort other) {
        return one.clashesWith(other) || (one.port() == other.port() && one.isLoopback() && other.isLoopback());
    }

    private Optional<HostPort> wildcardListener() {
        return draft.find(NodeKeys.LISTENER).filter(HostPort::isWildcard);
    }

    /**
     * The address that others are told, if this machine has it. Otherwise their connections may arrive at any interface. That includes an
     * advertised loopback address, which is a port that a container publishes on its host.
     */
    private String bindAddress(Optional<HostPort> listed, int port) {
        Optional<HostPort> told =
                draft.isSet(NodeKeys.ADVERTISED_LISTENER) ? draft.find(NodeKeys.ADVERTISED_LISTENER) : listed;
        return HostPort.format(
                told.filter(address -> !address.isLoopback() && address.isInterfaceAddress())
                        .map(HostPort::host)
                        .orElse("0.0.0.0"),
                port);
    }

    private static Optional<String> hostName() {
        try {
            return Optional.of(InetAddress.getLocalHost().getHostName());
        } catch (UnknownHostException e) {
            return Optional.empty(); // TopologyChecks asks for advertised.listener
        }
    }

    private void derive(ConfigKey<?> key, String text) {
        if (!draft.isSet(key)) {
            draft.put(key, new Written(text, SOURCE));
        }
    }
}
