package io.muster.routes;

import io.muster.net.HostPort;
import java.util.Map;

/**
 * The leader of a partition.
 *
 * @param nodeId the leading broker
 * @param epoch the leader epoch: the fencing token of that leadership
 * @param endpoints the addresses of the application on that broker, from its setting {@code broker.endpoints}
 * @param host host of its Muster listener
 * @param port port of its Muster listener
 */
public record Leader(int nodeId, long epoch, Map<String, String> endpoints, String host, int port) {
    /** Its Muster listener, "host:port". */
    public String address() {
        return HostPort.format(host, port);
    }
}
