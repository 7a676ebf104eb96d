package io.muster.quorum.admission;

import io.muster.net.HostPort;
import java.util.List;

/**
 * The state of the other bootstrap servers.
 *
 * @param answers of the nodes with the controller role, whether they vote or not
 * @param unreachable the servers that have neither answered nor refused the connection
 */
public record Survey(List<PeerLog> answers, List<HostPort> unreachable) {
    public static final Survey NONE = new Survey(List.of(), List.of());
}
