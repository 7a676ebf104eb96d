package io.muster.testkit.sim.node;

import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.TreeSet;
import java.util.stream.IntStream;
import org.jspecify.annotations.Nullable;

/** The nodes of one cluster. Not thread-safe. */
final class SimNodes implements Voters {
    private final List<SimNode> nodes = new ArrayList<>();
    private final Map<Integer, SimNode> byId = new HashMap<>();
    private final List<Integer> voterIds;
    private int logNumber;

    SimNodes(int voters) {
        this.voterIds = IntStream.rangeClosed(1, voters).boxed().toList();
    }

    void add(SimNode node) {
        nodes.add(node);
        byId.put(node.id(), node);
    }

    SimNode get(int id) {
        return Objects.requireNonNull(byId.get(id));
    }

    void changeLog() {
        logNumber++;
    }

    @Override
    public int logNumber() {
        return logNumber;
    }

    List<SimNode> all() {
        return nodes;
    }

    @Override
    public List<Integer> ids() {
        return voterIds;
    }

    @Override
    public @Nullable SimVoter running(int node) {
        SimNode found = byId.get(node);
        return found == null ? null : found.voter;
    }

    /** Brokers with a running process. */
    TreeSet<Integer> liveBrokers() {
        TreeSet<Integer> live = new TreeSet<>();
        nodes.stream()
                .filter(n -> n.broker != null && n.runs() && !n.left && !n.isCopy())
                .forEach(n -> live.add(n.id()));
        return live;
    }
}
