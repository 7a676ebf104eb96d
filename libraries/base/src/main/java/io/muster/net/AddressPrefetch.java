package io.muster.net;

import io.muster.task.SharedThreads;
import io.muster.task.Surviving;
import java.util.List;
import java.util.concurrent.Future;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/** Keeps the names that a failover will need in the address cache, until it is closed. Thread-safe. */
public final class AddressPrefetch implements AutoCloseable {
    private final @Nullable Future<?> timer;

    /** @param endpoints must not block; if it starts with IP addresses only, nothing is scheduled */
    public AddressPrefetch(Supplier<List<HostPort>> endpoints) {
        Runnable prefetch = () -> endpoints.get().forEach(HostLookup::prefetch);
        prefetch.run();
        timer = endpoints.get().stream().map(HostPort::host).anyMatch(HostLookup::needsNameServer)
                ? SharedThreads.tickEvery(AddressCache.RETRY_MS, Surviving.failures("the DNS prefetch", prefetch))
                : null;
    }

    @Override
    public void close() {
        if (timer != null) {
            timer.cancel(false);
        }
    }
}
