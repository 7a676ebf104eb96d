package shop;

import java.time.LocalTime;
import java.util.List;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.ScheduledExecutorService;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicLong;

/** Sends 50 orders a second, whether or not earlier ones have returned, and never retries. */
final class Customers {
    private static final AtomicLong IDS = new AtomicLong();
    private static final long SLOW_MS = 500;

    final Set<Long> acknowledged = ConcurrentHashMap.newKeySet();
    final List<String> failures = new CopyOnWriteArrayList<>();
    final AtomicLong slowestMs = new AtomicLong();
    private final ScheduledExecutorService clock = Executors.newSingleThreadScheduledExecutor();
    private final ExecutorService requests = Executors.newCachedThreadPool();

    Customers(Nodes nodes) {
        clock.scheduleWithFixedDelay(() -> requests.submit(() -> order(nodes)), 0, 20, TimeUnit.MILLISECONDS);
    }

    private Void order(Nodes nodes) throws InterruptedException {
        long id = IDS.incrementAndGet();
        long startNs = System.nanoTime();
        String outcome = nodes.order(id);
        long tookMs = (System.nanoTime() - startNs) / 1_000_000;
        if (tookMs > slowestMs.getAndAccumulate(tookMs, Math::max) && tookMs > SLOW_MS) {
            System.out.println(LocalTime.now() + " order " + id + " has taken " + tookMs + " ms");
        }
        if (outcome.equals("204")) {
            acknowledged.add(id);
        } else {
            failures.add("order " + id + ": " + outcome);
        }
        return null;
    }

    /** Waits for the requests in flight. */
    void stop() throws InterruptedException {
        for (ExecutorService threads : List.of(clock, requests)) {
            threads.shutdown();
            if (!threads.awaitTermination(1, TimeUnit.MINUTES)) {
                throw new AssertionError("requests are still in flight");
            }
        }
    }
}
