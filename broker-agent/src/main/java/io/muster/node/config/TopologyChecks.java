package io.muster.node.config;

import io.muster.config.ConfigKey;
import io.muster.config.NodeKeys;
import io.muster.config.QuorumKeys;
import io.muster.config.Role;
import io.muster.config.Voter;
import io.muster.net.HostPort;
import io.muster.net.NodeId;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;

/** Checks who is in the quorum and who listens where. */
final class TopologyChecks {
    private final ConfigDraft draft;
    private final Set<Role> roles;

    TopologyChecks(ConfigDraft draft, Set<Role> roles) {
        this.draft = draft;
        this.roles = roles;
    }

    /** Without roles, because they could not be read, what does not depend on them is checked all the same. */
    void run() {
        draft.find(QuorumKeys.VOTERS).ifPresent(this::checkVoters);
        if (!roles.isEmpty()) {
            checkRole();
        }
        checkAdvertisedListener();
        checkPorts();
    }

    private void checkRole() {
        if (roles.contains(Role.CONTROLLER)) {
            if (draft.find(NodeKeys.NODE_ID).equals(Optional.of(NodeId.AUTO))) {
                draft.problem(NodeKeys.NODE_ID, "auto is only for process.roles=broker; give a controller a number");
            }
            if (!draft.isSet(QuorumKeys.VOTERS) && !draft.isSet(QuorumKeys.BOOTSTRAP_SERVERS)) {
                draft.problem(
                        QuorumKeys.VOTERS,
                        "a controller requires the initial voters, as in 1@host1:9093,2@host2:9093,… To join a running cluster, "
                                + "set controller.quorum.bootstrap.servers instead");
            }
            checkQuorumListener();
            draft.find(QuorumKeys.VOTERS)
                    .filter(voters -> voters.size() > 1)
                    .ifPresent(voters -> requireServers(voters.size()));
        } else if (!draft.isSet(QuorumKeys.BOOTSTRAP_SERVERS)) {
            draft.problem(
                    QuorumKeys.BOOTSTRAP_SERVERS,
                    "a broker-only node requires it to find the controller; list the listeners of some voters, as in "
                            + "host1:9090,host2:9090");
        }
    }

    private void requireServers(int voters) {
        if (!draft.isSet(QuorumKeys.BOOTSTRAP_SERVERS)) {
            draft.problem(
                    QuorumKeys.BOOTSTRAP_SERVERS,
                    "each of the " + voters
                            + " voters requires the gRPC addresses of the others, to find the leader and to check for an existing log "
                            + "before it votes with an empty one; list the listener of every voter, as in host1:9090,host2:9090");
        }
    }

    private void checkVoters(List<Voter> voters) {
        Map<Integer, Voter> byId = new HashMap<>();
        Map<HostPort, Voter> byEndpoint = new HashMap<>();
        for (Voter voter : voters) {
            if (byId.putIfAbsent(voter.id(), voter) != null) {
                draft.problem(
                        QuorumKeys.VOTERS, "node id " + voter.id() + " is in the list twice; voter ids must be unique");
            }
            Voter other = byEndpoint.putIfAbsent(voter.endpoint(), voter);
            if (other != null && other.id() != voter.id()) {
                draft.problem(
                        QuorumKeys.VOTERS,
                        "voters " + other.id() + " and " + voter.id() + " have the same address " + voter.endpoint()
                                + "; each voter needs its own");
            }
        }
        if (!roles.isEmpty()) {
            draft.find(NodeKeys.NODE_ID).filter(id -> id != NodeId.AUTO).ifPresent(id -> checkMembership(id, byId));
        }
    }

    private void checkMembership(int id, Map<Integer, Voter> byId) {
        boolean listed = byId.containsKey(id);
        if (roles.contains(Role.CONTROLLER) && !listed) {
            draft.problem(
                    QuorumKeys.VOTERS,
                    "this node is a controller but its node.id " + id + " is not in the list " + byId.keySet()
                            + "; add it, or remove the role. To join a running cluster, omit the list");
        } else if (!roles.contains(Role.CONTROLLER) && listed) {
            draft.problem(
                    QuorumKeys.VOTERS,
                    "node " + id
                            + " is in the list but has no controller role; remove it, or add the role to process.roles");
        }
    }

    private void checkQuorumListener() {
        Voter.self(draft.settings()).ifPresent(self -> {
            int port = self.endpoint().port();
            draft.find(QuorumKeys.QUORUM_LISTENER)
                    .filter(l -> l.port() != port)
                    .ifPresent(listener -> draft.problem(
                            QuorumKeys.QUORUM_LISTENER,
                            "it listens on port " + listener.port() + " but the other voters connect to " + self
                                    + " (controller.quorum.voters); use the same port"));
        });
    }

    private void checkAdvertisedListener() {
        if (draft.isSet(NodeKeys.ADVERTISED_LISTENER)) {
            draft.find(NodeKeys.ADVERTISED_LISTENER)
                    .filter(HostPort::isWildcard)
                    .ifPresent(advertised -> draft.problem(
                            NodeKeys.ADVERTISED_LISTENER,
                            "cannot advertise the wildcard address " + advertised
                                    + "; set the host name that other nodes use"));
        } else {
            draft.find(NodeKeys.LISTENER)
                    .filter(HostPort::isWildcard)
                    .ifPresent(listener -> draft.problem(
                            NodeKeys.ADVERTISED_LISTENER,
                            "required because listener " + listener
                                    + " binds all interfaces; set the host name that other nodes use, as in host1:"
                                    + listener.port()));
        }
    }

    private void checkPorts() {
        List<ConfigKey<HostPort>> listeners = roles.contains(Role.CONTROLLER) || roles.isEmpty()
                ? List.of(NodeKeys.LISTENER, QuorumKeys.QUORUM_LISTENER, NodeKeys.HTTP_LISTENER)
                : List.of(NodeKeys.LISTENER, NodeKeys.HTTP_LISTENER);
        for (int i = 0; i < listeners.size(); i++) {
            for (ConfigKey<HostPort> other : listeners.subList(i + 1, listeners.size())) {
                ConfigKey<HostPort> one = listeners.get(i);
                draft.find(one)
                        .ifPresent(a -> draft.find(other)
                                .filter(a::clashesWith)
                                .ifPresent(b -> draft.problem(
                                        other,
                                        b + " conflicts with " + one.name() + " " + a
                                                + "; give each listener its own port")));
            }
        }
    }
}
