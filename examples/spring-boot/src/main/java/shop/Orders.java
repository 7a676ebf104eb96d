package shop;

import io.muster.Workloads;
import io.muster.agent.NotOwnerException;
import io.muster.agent.Ownership;
import io.muster.agent.Workload;
import java.time.Duration;
import java.util.Map;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.ScheduledExecutorService;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;
import org.springframework.stereotype.Component;
import shop.OrderStore.StaleOwnerException;
import shop.OrderStore.Token;

/** The partitions of "orders" that this node leads. It stores their orders, and publishes their outbox. */
@Component("orders")
class Orders implements Workload {
    private static final Logger LOG = LoggerFactory.getLogger(Orders.class);

    private final Map<Integer, Ownership> owned = new ConcurrentHashMap<>();
    private final OrderStore store;
    private final Workload outbox;

    Orders(OrderStore store, ScheduledExecutorService threads) {
        this.store = store;
        this.outbox = Workloads.periodic(
                threads, Duration.ofMillis(300), ownership -> store.publish(token(ownership), Orders::send));
    }

    /** Stands for a message broker. */
    private static void send(long id) {
        LOG.info("Published order {}", id);
    }

    private static Token token(Ownership ownership) {
        return new Token(ownership.partition().resource(), ownership.partition().number(), ownership.epoch());
    }

    @Override
    public void lead(Ownership ownership) throws Exception {
        store.claim(token(ownership));
        outbox.lead(ownership);
        owned.put(ownership.partition().number(), ownership);
    }

    @Override
    public void release(Ownership ownership, Duration timeLeft) throws Exception {
        owned.remove(ownership.partition().number());
        outbox.release(ownership, timeLeft);
    }

    /** Returns false if this node does not own the partition, and has stored nothing. */
    boolean add(int partition, String customer, long id) throws Exception {
        Ownership ownership = owned.get(partition);
        try {
            return ownership != null
                    && ownership.guard(() -> {
                        store.add(token(ownership), customer, id);
                        return true;
                    });
        } catch (NotOwnerException | StaleOwnerException e) {
            return false;
        }
    }
}
