package io.muster.net;

import io.muster.net.AddressCache.Purpose;
import io.muster.task.SharedThreads;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.util.List;
import java.util.Set;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.function.Consumer;
import java.util.function.Supplier;

/** Reports the addresses of one channel: the last known ones while a lookup is slow or fails, then the current ones. Thread-safe. */
public final class AddressRefresh {
    /** A slow lookup is polled, so that it retains neither a thread nor a callback for each discarded channel. */
    private static final long POLL_MS = 50;

    private final int port;
    private final Supplier<Lookup> lookups;
    private final long retryMs;
    private final AtomicBoolean inProgress = new AtomicBoolean();
    private volatile Set<InetAddress> reported = Set.of();
    private volatile boolean isStopped;

    public AddressRefresh(HostPort endpoint) {
        this(endpoint.port(), () -> HostLookup.lookUp(endpoint.host(), Purpose.CONNECT), HostLookup.SPELLING_MS);
    }

    AddressRefresh(int port, Supplier<Lookup> lookups, long retryMs) {
        this.port = port;
        this.lookups = lookups;
        this.retryMs = retryMs;
    }

    /** Starts a lookup unless one is in progress. Unchanged addresses are not reported again, because gRPC may reconnect at each report. */
    public void refresh(Consumer<List<InetSocketAddress>> onChange, Consumer<Exception> onFailure) {
        if (!inProgress.getAndSet(true)) {
            after(0, () -> report(lookups.get(), onChange, onFailure));
        }
    }

    /** Ends the background work. Call it when the channel shuts down. */
    public void stop() {
        isStopped = true;
    }

    private void report(Lookup lookup, Consumer<List<InetSocketAddress>> onChange, Consumer<Exception> onFailure) {
        lookup.awaitAge(Lookup.GRACE_MS);
        boolean isDone = lookup.isDone();
        List<InetAddress> addresses = lookup.known();
        try {
            if (isDone && addresses.isEmpty()) {
                reported = Set.of();
                onFailure.accept(lookup.unresolved());
            } else if (!addresses.isEmpty() && !reported.equals(Set.copyOf(addresses))) {
                reported = Set.copyOf(addresses);
                onChange.accept(HostLookup.inConnectOrder(addresses, port));
            }
        } finally {
            if (!isDone) {
                after(POLL_MS, () -> report(lookup, onChange, onFailure));
            } else if (!lookup.hasAnswer() && !addresses.isEmpty()) {
                // gRPC saw no failure, and does not ask again while it connects to a silent address.
                after(retryMs, () -> report(lookups.get(), onChange, onFailure));
            } else {
                inProgress.set(false);
            }
        }
    }

    private void after(long delayMs, Runnable step) {
        var unused = SharedThreads.after(delayMs, () -> {
            if (!isStopped) {
                step.run();
            }
        });
    }
}
