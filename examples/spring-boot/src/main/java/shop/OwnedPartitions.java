package shop;

import io.muster.Workloads;
import io.muster.agent.NotOwnerException;
import io.muster.agent.Ownership;
import io.muster.agent.Workload;
import java.time.Duration;
import java.util.Map;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.ScheduledExecutorService;
import java.util.function.Consumer;
import shop.OrderStore.StaleOwnerException;
import shop.OrderStore.Token;

/** The partitions of one resource that this node leads. It claims each in the database, and runs a periodic job for it. */
class OwnedPartitions implements Workload {
    private final Map<Integer, Ownership> owned = new ConcurrentHashMap<>();
    private final OrderStore store;
    private final Workload periodic;

    OwnedPartitions(OrderStore store, ScheduledExecutorService threads, Duration pause, Consumer<Token> job) {
        this.store = store;
        this.periodic = Workloads.periodic(threads, pause, ownership -> job.accept(token(ownership)));
    }

    private static Token token(Ownership ownership) {
        return new Token(ownership.partition().resource(), ownership.partition().number(), ownership.epoch());
    }

    /** The claim also exposes a broken version. A node that leads anything stays ready, so every resource needs such a check. */
    @Override
    public void lead(Ownership ownership) throws Exception {
        store.claim(token(ownership));
        periodic.lead(ownership);
        owned.put(ownership.partition().number(), ownership);
    }

    @Override
    public void release(Ownership ownership, Duration timeLeft) throws Exception {
        owned.remove(ownership.partition().number());
        periodic.release(ownership, timeLeft);
    }

    /** Returns false if this node does not own the partition, and has written nothing. */
    boolean write(int partition, Consumer<Token> write) throws Exception {
        Ownership ownership = owned.get(partition);
        try {
            return ownership != null
                    && ownership.guard(() -> {
                        write.accept(token(ownership));
                        return true;
                    });
        } catch (NotOwnerException | StaleOwnerException e) {
            return false;
        }
    }
}
