package io.muster.net;

import io.muster.task.SharedThreads;
import java.net.InetSocketAddress;
import java.net.UnknownHostException;
import java.util.List;
import java.util.Set;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.function.Consumer;

/** Resolves the endpoint of one channel in the background, one lookup at a time. Thread-safe. */
public final class AddressRefresh {
    private final HostPort endpoint;
    private final AtomicBoolean inProgress = new AtomicBoolean();
    private volatile Set<InetSocketAddress> reported = Set.of();

    public AddressRefresh(HostPort endpoint) {
        this.endpoint = endpoint;
    }

    /** Starts a lookup unless one is in progress. Unchanged addresses are not reported again, because gRPC may reconnect at each report. */
    public void refresh(Consumer<List<InetSocketAddress>> onChange, Consumer<Exception> onFailure) {
        if (!inProgress.getAndSet(true)) {
            var unused = SharedThreads.after(0, () -> lookUp(onChange, onFailure));
        }
    }

    private void lookUp(Consumer<List<InetSocketAddress>> onChange, Consumer<Exception> onFailure) {
        try {
            List<InetSocketAddress> addresses = HostLookup.inConnectOrder(endpoint);
            if (!reported.equals(Set.copyOf(addresses))) {
                reported = Set.copyOf(addresses);
                onChange.accept(addresses);
            }
        } catch (UnknownHostException | RuntimeException e) {
            reported = Set.of();
            onFailure.accept(e);
        } finally {
            inProgress.set(false);
        }
    }
}
