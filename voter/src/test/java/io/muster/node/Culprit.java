package io.muster.node;

import io.muster.agent.Ownership;
import io.muster.agent.Partition;
import io.muster.agent.Workload;
import java.time.Duration;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.LinkedBlockingQueue;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/** An application that does one deed in one place for one resource, once, and else works as it should. */
final class Culprit implements Workload {
    private record Plan(Place place, Deed deed, String resource) {}

    private final Supplier<@Nullable MusterNode> node;
    private volatile @Nullable Plan plan;
    volatile CountDownLatch hung = new CountDownLatch(1);
    /** The deed begins. */
    volatile CountDownLatch began = new CountDownLatch(1);
    /** What deeds came to: of those that returned. */
    final LinkedBlockingQueue<String> outcomes = new LinkedBlockingQueue<>();

    final Set<String> led = ConcurrentHashMap.newKeySet();
    /** Calls that found their thread interrupted. */
    final AtomicInteger interrupted = new AtomicInteger();

    Culprit(Supplier<@Nullable MusterNode> node) {
        this.node = node;
    }

    void plan(Place place, Deed deed, String resource) {
        hung = new CountDownLatch(1);
        began = new CountDownLatch(1);
        outcomes.clear();
        plan = new Plan(place, deed, resource);
    }

    private void at(Place place, String resource) throws Exception {
        if (Thread.currentThread().isInterrupted()) {
            interrupted.incrementAndGet();
        }
        Plan planned = plan;
        if (planned == null || planned.place() != place || !planned.resource().equals(resource)) {
            return;
        }
        plan = null;
        began.countDown();
        outcomes.add(planned.deed().outcome(node, hung));
    }

    @Override
    public void prepare(Partition partition) throws Exception {
        at(Place.PREPARE, partition.resource());
    }

    @Override
    public void lead(Ownership ownership) throws Exception {
        at(Place.LEAD, ownership.partition().resource());
        led.add(ownership.partition().resource());
    }

    @Override
    public void release(Ownership ownership, Duration timeLeft) throws Exception {
        led.remove(ownership.partition().resource());
        at(Place.RELEASE, ownership.partition().resource());
    }

    @Override
    public void drop(Partition partition) throws Exception {
        at(Place.DROP, partition.resource());
    }

    @Override
    public @Nullable String unhealthyReason() {
        Plan planned = plan;
        if (planned == null || planned.place() != Place.HEALTH) {
            return "";
        }
        try {
            at(Place.HEALTH, planned.resource());
        } catch (RuntimeException e) {
            throw e;
        } catch (Exception e) {
            throw new IllegalStateException(e);
        }
        return planned.deed() == Deed.RETURN_NULL ? null : "";
    }
}
