package io.muster.controller.observed;

import io.muster.rpc.v1.JobOrder;
import java.util.Collection;
import java.util.List;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.CopyOnWriteArrayList;

/**
 * The runs of jobs that operators have asked for, and that their owners have not accepted yet. After a failover, the client asks again.
 * Thread-safe.
 *
 * <p>Answers to heartbeats repeat an order until the owner confirms it. The offset of its request identifies it, so a retry runs nothing twice.
 */
public final class JobOrders {
    private record Pending(JobOrder order, Set<Integer> owners, CompletableFuture<Void> accepted) {}

    private final List<Pending> pending = new CopyOnWriteArrayList<>();

    JobOrders() {}

    /** The result completes when all owners have accepted the order. Failing it withdraws the order. */
    public CompletableFuture<Void> send(JobOrder order, Collection<Integer> owners) {
        if (owners.isEmpty()) {
            return CompletableFuture.completedFuture(null);
        }
        Pending entry = new Pending(order, ConcurrentHashMap.newKeySet(), new CompletableFuture<>());
        entry.owners.addAll(owners);
        pending.add(entry);
        var unused = entry.accepted.whenComplete((done, error) -> pending.remove(entry));
        return entry.accepted;
    }

    /** For the broker's next renewal. */
    public List<JobOrder> of(int broker) {
        return pending.isEmpty()
                ? List.of()
                : pending.stream()
                        .filter(entry -> entry.owners.contains(broker))
                        .map(Pending::order)
                        .toList();
    }

    public void taken(int broker, List<Long> offsets) {
        for (Pending entry : pending) {
            if (offsets.contains(entry.order.getOffset()) && entry.owners.remove(broker) && entry.owners.isEmpty()) {
                entry.accepted.complete(null);
            }
        }
    }
}
