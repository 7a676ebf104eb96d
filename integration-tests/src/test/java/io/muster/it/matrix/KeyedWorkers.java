package io.muster.it.matrix;

import static io.muster.it.matrix.Node.work;

import io.muster.KeyedWorkload;
import io.muster.Workloads;
import io.muster.agent.Ownership;
import io.muster.agent.Workload;
import io.muster.client.ResourceSpec;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.concurrent.ConcurrentHashMap;
import java.util.stream.IntStream;

/** The program of docs/guides/keyed-workers.md: a repeated step for each customer. One customer comes and goes all the time. */
final class KeyedWorkers extends Application {
    private static final List<String> CUSTOMERS =
            IntStream.range(0, 24).mapToObj(i -> "customer-" + i).toList();

    private final Map<String, Ownership> busy = new ConcurrentHashMap<>();

    KeyedWorkers() {
        super("keyed-workers", ResourceSpec.of(12, 1));
    }

    @Override
    Workload startOn(Node node) {
        Map<Integer, Ownership> granted = new ConcurrentHashMap<>();
        KeyedWorkload workers = Workloads.perKey(
                Duration.ofMillis(300),
                (customer, own) -> step(
                        customer,
                        Objects.requireNonNull(granted.get(own.partition().number()))));
        workers.setKeys(CUSTOMERS);
        node.repeat(0, 700, () -> {
            workers.remove(CUSTOMERS.getFirst());
            workers.add(CUSTOMERS.getFirst());
        });
        return workload(ownership -> {
            ledger.led(ownership);
            granted.put(ownership.partition().number(), ownership);
            workers.lead(ownership);
            return () -> workers.release(ownership, Duration.ofSeconds(1));
        });
    }

    private void step(String customer, Ownership ownership) throws Exception {
        Ownership other = busy.put(customer, ownership);
        if (other != null) {
            ledger.suffered(Measure.OVERLAPS, customer + " has workers in " + other + " and " + ownership);
        }
        try {
            ledger.guarded(ownership, () -> work(100));
        } finally {
            busy.remove(customer, ownership);
        }
    }
}
