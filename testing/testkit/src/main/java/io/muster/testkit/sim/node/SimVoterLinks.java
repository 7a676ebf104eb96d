package io.muster.testkit.sim.node;

import io.muster.agent.rpc.KnownVoters;
import io.muster.client.locate.VoterView;
import io.muster.rpc.v1.ControllerNotice;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.function.IntConsumer;
import java.util.function.LongSupplier;

/** The voters that one broker dials, which the product's code finds from the notices of its watches. Not thread-safe. */
final class SimVoterLinks {
    private final VoterView view;
    private final KnownVoters known;
    private final PlantedBugs bugs;
    private final IntConsumer dial;
    private final Map<Integer, ControllerNotice> notices = new TreeMap<>();
    private final Set<String> dialled = new HashSet<>();

    /** @param dial opens the streams to a node, once */
    SimVoterLinks(VoterView view, LongSupplier generation, PlantedBugs bugs, IntConsumer dial) {
        this.view = view;
        this.known = new KnownVoters(view, generation);
        this.bugs = bugs;
        this.dial = dial;
    }

    void dialNew() {
        view.endpoints().stream().filter(dialled::add).forEach(endpoint -> dial.accept(SimCluster.nodeOf(endpoint)));
    }

    void noticed(int node, ControllerNotice notice) {
        if (!bugs.keepsFixedList()) {
            notices.put(node, notice);
            known.update(List.copyOf(notices.values()), 0);
            dialNew();
        }
    }
}
