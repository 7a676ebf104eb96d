package io.muster.it.matrix;

import static io.muster.it.matrix.Node.work;

import io.muster.agent.Partition;
import io.muster.agent.RetryLater;
import io.muster.agent.Workload;
import io.muster.client.ResourceSpec;
import java.time.Duration;
import java.util.HashMap;
import java.util.Map;

/** A store that one process at a time can open. Its lock ends when {@code release} has closed it, or when the process exits. */
final class LockedStore extends Application {
    private static final long CLOSE_MS = 200;

    private final Map<Partition, Node> locks = new HashMap<>();

    LockedStore() {
        super("locked-store", ResourceSpec.of(4, 1));
    }

    @Override
    Workload startOn(Node node) {
        return workload(ownership -> {
            if (!tryLock(ownership.partition(), node)) {
                throw new RetryLater(Duration.ofMillis(500), "the store is locked by its last owner");
            }
            ledger.led(ownership);
            node.repeat(0, 200, () -> ledger.guarded(ownership, () -> work(20)));
            return () -> {
                work(CLOSE_MS);
                unlock(ownership.partition(), node);
            };
        });
    }

    private synchronized boolean tryLock(Partition partition, Node node) {
        locks.values().removeIf(holder -> holder.threads.isShutdown());
        return locks.putIfAbsent(partition, node) == null;
    }

    private synchronized void unlock(Partition partition, Node node) {
        locks.remove(partition, node);
    }
}
