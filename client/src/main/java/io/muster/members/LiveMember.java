package io.muster.members;

import java.util.Map;

/**
 * A process that runs a broker and may own partitions.
 *
 * @param nodeId its node id, which a restart keeps
 * @param processId differs for each start of the node
 * @param endpoints the addresses of the application there, from {@code broker.endpoints} or {@code Muster.announce}
 * @param rack its failure domain; empty for none
 * @since 0.7.0
 */
public record LiveMember(int nodeId, String processId, Map<String, String> endpoints, String rack) {
    public LiveMember {
        endpoints = Map.copyOf(endpoints);
    }
}
