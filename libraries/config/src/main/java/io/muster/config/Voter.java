package io.muster.config;

import io.muster.net.HostPort;
import io.muster.net.NodeId;
import java.util.List;
import java.util.Optional;

/**
 * An initial member of the quorum, as in {@code 1@host:port}.
 *
 * @param id its node id
 * @param endpoint its Raft listener
 */
public record Voter(int id, HostPort endpoint) {
    /**
     * Reads {@code id@host:port}.
     *
     * @throws IllegalArgumentException with the reason, fit for an operator
     */
    public static Voter parse(String text) {
        int at = text.indexOf('@');
        if (at < 1) {
            throw new IllegalArgumentException("'" + text + "' must be id@host:port, as in 1@host1:9093");
        }
        int id;
        try {
            id = Integer.parseInt(text.substring(0, at));
        } catch (NumberFormatException e) {
            throw new IllegalArgumentException("'" + text + "' must start with a node id, as in 1@host1:9093", e);
        }
        if (id < 0 || id > NodeId.MAX) {
            throw new IllegalArgumentException("node id " + id + " of '" + text + "' is outside 0 to " + NodeId.MAX);
        }
        HostPort endpoint = HostPort.parse(text.substring(at + 1));
        if (endpoint.isWildcard()) {
            throw new IllegalArgumentException("'" + text + "' must name a host that the other voters can connect to");
        }
        return new Voter(id, endpoint);
    }

    /** The entry of this node in {@code controller.quorum.voters}, if it has one. */
    public static Optional<Voter> self(Settings settings) {
        return settings.find(NodeKeys.NODE_ID)
                .flatMap(id -> settings.find(QuorumKeys.VOTERS).stream()
                        .flatMap(List::stream)
                        .filter(voter -> voter.id() == id)
                        .findFirst());
    }

    /** Whether a node with these settings would format a blank directory, and could then elect itself. */
    public static boolean foundsAlone(Settings settings) {
        return settings.find(NodeKeys.CLUSTER_NAME).isPresent()
                && self(settings).isPresent()
                && settings.get(QuorumKeys.VOTERS).size() == 1;
    }

    @Override
    public String toString() {
        return id + "@" + endpoint;
    }
}
