package io.muster.it.matrix;

import static io.muster.it.matrix.Node.work;

import io.muster.Candidacy;
import io.muster.Muster;
import io.muster.agent.Workload;
import io.muster.client.Answers;
import io.muster.client.MusterAdmin;
import io.muster.client.ResourceSpec;
import java.time.Duration;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.atomic.AtomicBoolean;

/** The loop of docs/elections.md. Its owner keeps the name during the event; afterwards each owner yields, and all nodes must get a turn. */
final class TurnTakers extends Application {
    private final Set<Integer> yielded = ConcurrentHashMap.newKeySet();
    private volatile boolean yields;

    TurnTakers() {
        super("turn-takers", ResourceSpec.of(1, 1));
    }

    @Override
    void declareOn(Muster.Builder member, Node node, Map<String, Workload> workloads) {
        node.once(() -> {
            boolean hasYielded = true;
            while (hasYielded) {
                hasYielded = takeTurn(node);
            }
        });
    }

    private boolean takeTurn(Node node) throws InterruptedException {
        AtomicBoolean hasYielded = new AtomicBoolean();
        try (Candidacy candidacy = node.muster().enter(name, startOn(node))) {
            candidacy.whileOwner(Duration.ofMillis(20), ownership -> {
                ledger.guarded(ownership, () -> work(30));
                if (yields) {
                    hasYielded.set(true);
                    yielded.add(node.id);
                    candidacy.close();
                }
            });
        }
        return hasYielded.get();
    }

    @Override
    Workload startOn(Node node) {
        return workload(ownership -> {
            ledger.led(ownership);
            return () -> {};
        });
    }

    @Override
    boolean isElection() {
        return true;
    }

    @Override
    void finish(MusterAdmin admin) {
        int nodes = Answers.await(admin.listBrokers()).getBrokersCount();
        yields = true;
        try {
            Cluster.await("each node has had a turn", () -> yielded.size() == nodes);
        } finally {
            yields = false;
        }
    }
}
