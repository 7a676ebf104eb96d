package io.muster.voter;

import io.muster.client.locate.Reachability;
import io.muster.controller.runtime.ControllerRuntime;
import io.muster.rpc.v1.ConnectionPath;
import io.muster.task.Periodic;
import io.muster.voter.peers.OtherVotersClient;
import java.util.HashMap;
import java.util.Map;
import java.util.function.BiConsumer;

/**
 * Maintains the connections that leases and proofs of death need: every broker must know each voter, and the controller must
 * reach it. Thread-safe.
 */
final class ProofConnections implements AutoCloseable {
    private static final long INTERVAL_MS = 1_000;

    private final ControllerRuntime controller;
    private final OtherVotersClient otherVoters;
    private final Periodic check =
            new Periodic("the check of the connections to the voters", this::check, () -> INTERVAL_MS);

    ProofConnections(ControllerRuntime controller, OtherVotersClient otherVoters) {
        this.controller = controller;
        this.otherVoters = otherVoters;
    }

    void start() {
        check.start(0);
    }

    /** The least direct path among each broker's connections to this voter. */
    Map<Integer, ConnectionPath> brokerPaths() {
        Map<Integer, ConnectionPath> paths = new HashMap<>();
        BiConsumer<Integer, ConnectionPath> add = (broker, path) -> paths.merge(broker, path, Reachability::worse);
        controller.watchers().forEachPath(add);
        controller.liveness().forEachPath(add);
        return paths;
    }

    private void check() {
        controller.watchers().announce();
        otherVoters.keepConnected();
    }

    @Override
    public void close() {
        check.close();
    }
}
