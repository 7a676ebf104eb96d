package io.muster.it.matrix;

import static io.muster.it.matrix.Node.work;

import io.muster.Muster;
import io.muster.agent.NotOwnerException;
import io.muster.agent.Ownership;
import io.muster.agent.Workload;
import io.muster.client.ResourceSpec;
import io.muster.routes.Leader;
import io.muster.routes.NotExecutedException;
import java.time.Duration;
import java.util.Map;
import java.util.concurrent.Callable;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.RejectedExecutionException;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.concurrent.atomic.AtomicInteger;

/** Each node receives requests once it has led a partition, and forwards them to their owners. */
final class RoutedService extends Application {
    private static final Duration TIMEOUT = Duration.ofSeconds(5);

    private record Address(int node, int partition) {}

    private record Owner(Node node, Ownership ownership) {}

    private final Map<Address, Owner> owned = new ConcurrentHashMap<>();
    private final AtomicInteger customers = new AtomicInteger();

    RoutedService() {
        super("routed-service", ResourceSpec.of(12, 2));
    }

    @Override
    Workload startOn(Node node) {
        AtomicBoolean hasClients = new AtomicBoolean();
        return workload(ownership -> {
            ledger.led(ownership);
            Address address = new Address(node.id, ownership.partition().number());
            Owner owner = new Owner(node, ownership);
            owned.put(address, owner);
            if (!hasClients.getAndSet(true)) {
                Applications.workers(node, 2, 50, () -> forward(node));
            }
            return () -> owned.remove(address, owner);
        });
    }

    private void forward(Node node) throws InterruptedException {
        Muster muster = node.muster();
        try {
            muster.callLeader(name, "customer-" + customers.incrementAndGet(), TIMEOUT, this::execute);
        } catch (Exception e) {
            if (node.isStopping) {
                muster.awaitExit();
            } else {
                ledger.suffered(Measure.FAILED_REQUESTS, "a request on node " + node.id + " failed: " + e);
            }
        }
        work(50);
    }

    private boolean execute(Leader leader, int partition) throws Exception {
        Owner owner = owned.get(new Address(leader.nodeId(), partition));
        if (owner == null || !isAccepted(owner)) {
            throw new NotExecutedException("the node does not own the partition");
        }
        return true;
    }

    /** The request runs on a thread of the owner's node. */
    private boolean isAccepted(Owner owner) throws Exception {
        Callable<Boolean> request = () -> {
            try {
                ledger.guarded(owner.ownership(), () -> work(50));
                return true;
            } catch (NotOwnerException e) {
                return false;
            }
        };
        try {
            return owner.node().threads.submit(request).get();
        } catch (RejectedExecutionException exited) {
            return false;
        }
    }
}
