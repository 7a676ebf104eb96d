package io.muster.it.faults;

import io.muster.Muster;
import io.muster.it.StoreNode;
import java.time.Duration;
import java.util.concurrent.locks.LockSupport;

/**
 * A {@link StoreNode} that ends its node badly on SIGTERM: by a thread that is interrupted, and it lives on for a while. What it
 * owned may act until it is handed over or its lease is over, and no longer.
 */
public final class InterruptedClose {
    private static final Duration LIVES_ON = Duration.ofSeconds(3);

    private InterruptedClose() {}

    /** @param args the config file, then the arguments of {@code muster node} */
    public static void main(String[] args) throws InterruptedException {
        Muster node = StoreNode.join(args, false);
        Runtime.getRuntime().addShutdownHook(new Thread(() -> {
            Thread.currentThread().interrupt();
            node.close();
            boolean unused = Thread.interrupted();
            LockSupport.parkNanos(LIVES_ON.toNanos());
        }));
        node.awaitExit();
    }
}
