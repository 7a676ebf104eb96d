package io.muster.agent.core.session;

import io.muster.rpc.v1.RefusalCode;
import io.muster.rpc.v1.SessionRefused;
import java.util.Collection;
import java.util.HashMap;
import java.util.Map;

/** Finds the servers of another cluster or log from their last refusals. A silent server may be the broker's own. Not thread-safe. */
final class ForeignServers {
    private final Map<String, SessionRefused> refusals = new HashMap<>();

    void refused(String server, SessionRefused refusal) {
        refusals.put(server, refusal);
    }

    /** True if each server is a foreign controller or follows one. */
    boolean containsAll(Collection<String> servers) {
        return servers.stream()
                .allMatch(server -> isForeignController(server)
                        || isForeignController(last(server).getController()));
    }

    private boolean isForeignController(String server) {
        return last(server).getCode() == RefusalCode.WRONG_CLUSTER;
    }

    private SessionRefused last(String server) {
        return refusals.getOrDefault(server, SessionRefused.getDefaultInstance());
    }
}
