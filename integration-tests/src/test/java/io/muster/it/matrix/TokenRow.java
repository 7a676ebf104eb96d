package io.muster.it.matrix;

import static io.muster.it.matrix.Node.work;

import io.muster.agent.Ownership;
import io.muster.agent.Partition;
import io.muster.agent.Workload;
import io.muster.client.ResourceSpec;
import java.util.HashMap;
import java.util.Map;

/** {@code lead} claims the storage for its epoch inside a guard, and each write checks that claim. */
final class TokenRow extends Application {
    private final Map<Partition, Long> tokens = new HashMap<>();

    TokenRow() {
        super("token-row", ResourceSpec.of(4, 1));
    }

    @Override
    Workload startOn(Node node) {
        return workload(ownership -> {
            ownership.guard(() -> claim(ownership));
            node.repeat(0, 100, () -> ownership.guard(() -> write(ownership)));
            return () -> {};
        });
    }

    private synchronized boolean claim(Ownership owner) {
        long token = tokens.merge(owner.partition(), owner.epoch(), Math::max);
        Cluster.require(token == owner.epoch(), "a later owner has claimed " + owner.partition());
        ledger.led(owner);
        return true;
    }

    private boolean write(Ownership owner) throws InterruptedException {
        work(100);
        synchronized (this) {
            boolean isClaimed = tokens.getOrDefault(owner.partition(), -1L) == owner.epoch();
            if (isClaimed) {
                ledger.acknowledge(ledger.write(owner));
            } else {
                ledger.suffered(Measure.OVERLAPS, "the storage has rejected a write of " + owner);
            }
            return isClaimed;
        }
    }
}
