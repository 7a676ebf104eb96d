package io.muster.routes;

import io.muster.log.v1.BrokerState;
import io.muster.net.HostPort;
import java.util.Map;

/**
 * A registered broker, in any state.
 *
 * @param nodeId its node id
 * @param state UNFENCED if it may own partitions; FENCED if it was lost, has stopped or is still joining
 * @param endpoints the addresses of the application there, from its setting {@code broker.endpoints}
 * @param host host of its Muster listener
 * @param port port of its Muster listener
 * @param rack its failure domain; empty for none
 */
public record Member(int nodeId, BrokerState state, Map<String, String> endpoints, String host, int port, String rack) {
    /** Its Muster listener, "host:port". */
    public String address() {
        return HostPort.format(host, port);
    }
}
