package io.muster.voter;

import io.muster.client.locate.Reachability;
import io.muster.config.Voter;
import io.muster.controller.runtime.ControllerRuntime;
import io.muster.rpc.v1.ConnectionPath;
import io.muster.task.Periodic;
import io.muster.voter.peers.PeerDirectory;
import io.muster.voter.peers.SecondVoterClient;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.function.BiConsumer;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/**
 * Maintains the connections that a proof of death needs: a voter can confirm a death only if the broker watches it and the controller
 * reaches it. Thread-safe.
 */
final class ProofConnections implements AutoCloseable {
    private static final long INTERVAL_MS = 1_000;

    private final ControllerRuntime controller;
    private final Supplier<List<Voter>> voters;
    private final PeerDirectory peers;
    private final @Nullable SecondVoterClient secondVoter;
    private final Periodic check =
            new Periodic("the check of the connections to the voters", this::check, () -> INTERVAL_MS);
    private volatile Map<Integer, String> announced = Map.of();

    /** Pass no {@code secondVoter} if proof of death is disabled. */
    ProofConnections(
            ControllerRuntime controller,
            Supplier<List<Voter>> voters,
            PeerDirectory peers,
            @Nullable SecondVoterClient secondVoter) {
        this.controller = controller;
        this.voters = voters;
        this.peers = peers;
        this.secondVoter = secondVoter;
    }

    void start() {
        check.start(0);
    }

    /** The known gRPC listeners of the voters, by node id. */
    Map<Integer, String> voterEndpoints() {
        Map<Integer, String> endpoints = new HashMap<>();
        voters.get().forEach(voter -> peers.endpointOf(voter.id()).ifPresent(at -> endpoints.put(voter.id(), at)));
        return endpoints;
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
        Map<Integer, String> endpoints = voterEndpoints();
        if (!endpoints.equals(announced)) {
            announced = endpoints;
            controller.watchers().announce();
        }
        if (secondVoter != null) {
            secondVoter.keepConnected();
        }
    }

    @Override
    public void close() {
        check.close();
    }
}
