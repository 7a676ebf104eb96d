package io.muster.bench;

import io.muster.Muster;
import io.muster.agent.Ownership;
import io.muster.agent.Workload;
import io.muster.client.ResourceSpec;
import java.time.Duration;
import java.util.concurrent.Callable;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import java.util.stream.DoubleStream;

/** The cost of the checks that an application makes before each write, on one thread of a real member. */
public final class OwnershipCheck {
    private static final int WARM_UP_ROUNDS = 3;
    private static final int ROUNDS = 5;

    private OwnershipCheck() {}

    /** Argument: the number of calls in each round. */
    public static void main(String[] args) throws Exception {
        Quiet.logs();
        int calls = Integer.parseInt(args[0]);
        CompletableFuture<Ownership> led = new CompletableFuture<>();
        try (Muster member = Muster.dev(new Workload() {
            @Override
            public void lead(Ownership ownership) {
                led.complete(ownership);
            }

            @Override
            public void release(Ownership ownership, Duration timeLeft) {}
        })) {
            member.admin()
                    .ensureResource("work", ResourceSpec.of(1, 1))
                    .toCompletableFuture()
                    .join();
            Ownership ownership = led.get(1, TimeUnit.MINUTES);
            Table.header("call", "ns");
            Table.row("`Ownership.isValid`", measure(ownership::isValid, calls));
            Table.row("`Ownership.guard` with an empty action", measure(() -> ownership.guard(() -> true), calls));
        }
    }

    /** The JIT compiler cannot remove the calls: they read clocks, and each result is checked. */
    private static String measure(Callable<Boolean> check, int calls) throws Exception {
        DoubleStream.Builder tookNs = DoubleStream.builder();
        for (int round = 0; round < WARM_UP_ROUNDS + ROUNDS; round++) {
            long beganNs = System.nanoTime();
            for (int i = 0; i < calls; i++) {
                if (!check.call()) {
                    throw new IllegalStateException("The lease expired; run this on an idle machine.");
                }
            }
            tookNs.add((System.nanoTime() - beganNs) / (double) calls);
        }
        return Table.spread(tookNs.build().skip(WARM_UP_ROUNDS).toArray());
    }
}
