package io.muster.it.matrix;

import static io.muster.it.matrix.Node.work;

import io.muster.agent.Ownership;
import io.muster.agent.Workload;
import io.muster.client.ResourceSpec;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;

/** A framework's endpoint that runs from {@code lead} until {@code release} has stopped it, without any guard. It is the recipe of 0.5.0. */
final class RolePoller extends Application {
    private final Set<Ownership> polling = ConcurrentHashMap.newKeySet();

    RolePoller() {
        super("role-poller", ResourceSpec.of(1, 1));
    }

    @Override
    Workload startOn(Node node) {
        return workload(ownership -> {
            ledger.led(ownership);
            polling.forEach(other -> ledger.suffered(Measure.OVERLAPS, other + " still polls beside " + ownership));
            polling.add(ownership);
            return () -> {
                try {
                    work(50); // the poll in progress
                } finally {
                    polling.remove(ownership);
                }
            };
        });
    }

    @Override
    boolean hasWrittenMoreThan(long writes) {
        return true;
    }
}
