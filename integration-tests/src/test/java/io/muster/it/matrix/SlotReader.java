package io.muster.it.matrix;

import static io.muster.it.matrix.Node.work;

import io.muster.agent.Ownership;
import io.muster.agent.Partition;
import io.muster.agent.RetryLater;
import io.muster.agent.Workload;
import io.muster.client.ResourceSpec;
import java.time.Duration;
import java.util.Map;
import java.util.concurrent.ConcurrentHashMap;

/** Its source admits one connection. {@code lead} ends that of the last owner, and a reader that loses its own gives up. */
final class SlotReader extends Application {
    private final Map<Partition, Ownership> connections = new ConcurrentHashMap<>();

    SlotReader() {
        super("slot-reader", ResourceSpec.of(4, 1));
    }

    @Override
    Workload startOn(Node node) {
        return workload(ownership -> {
            if (ownership.guard(() -> connections.remove(ownership.partition()) != null)) {
                throw new RetryLater(Duration.ofMillis(500), "the connection of the last owner is still closing");
            }
            connections.put(ownership.partition(), ownership);
            ledger.led(ownership);
            node.repeat(0, 200, () -> ledger.guarded(ownership, () -> read(ownership)));
            return () -> connections.remove(ownership.partition(), ownership);
        });
    }

    private void read(Ownership ownership) throws InterruptedException {
        work(20);
        if (!ownership.equals(connections.get(ownership.partition()))) {
            ownership.giveUp("its connection was closed");
        }
    }
}
