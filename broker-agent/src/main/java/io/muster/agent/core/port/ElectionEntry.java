package io.muster.agent.core.port;

import io.muster.agent.Ownership;
import io.muster.agent.Workload;
import io.muster.rpc.v1.EntryRef;
import java.util.Objects;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.atomic.AtomicReference;
import org.jspecify.annotations.Nullable;

/** One entry of this process in an election: what the agent knows of it, for the application's threads. Thread-safe and lock-free. */
public final class ElectionEntry {
    private final EntryRef ref;
    private final Workload workload;
    private final AtomicReference<CompletableFuture<Void>> nextChange =
            new AtomicReference<>(new CompletableFuture<>());
    private final CompletableFuture<Void> left = new CompletableFuture<>();
    private volatile long recordedOffset = -1;
    private volatile String refusal = "";
    private volatile @Nullable Ownership ownership;

    ElectionEntry(String name, long id, Workload workload) {
        this.ref = EntryRef.newBuilder().setName(name).setId(id).build();
        this.workload = workload;
    }

    public EntryRef ref() {
        return ref;
    }

    public String name() {
        return ref.getName();
    }

    public Workload workload() {
        return workload;
    }

    /** The log shows the entry from this offset on; -1 while it does not. */
    public long recordedOffset() {
        return recordedOffset;
    }

    /** Why the log does not show the entry; empty if nothing was refused. */
    public String refusal() {
        return refusal;
    }

    /** The last ownership whose {@code lead} has returned. It may have ended since. */
    public @Nullable Ownership ownership() {
        return ownership;
    }

    /** Completes when the agent has closed the entry, or has ended. */
    public CompletableFuture<Void> left() {
        return left;
    }

    /** Completes at the next change. Take it before reading the state, so that no change is missed. */
    public CompletableFuture<Void> nextChange() {
        return Objects.requireNonNull(nextChange.get());
    }

    /** Wakes the threads that wait for a change. */
    public void signal() {
        Objects.requireNonNull(nextChange.getAndSet(new CompletableFuture<>())).complete(null);
    }

    /** @param offset -1 if the log no longer shows the entry */
    public void recorded(long offset) {
        recordedOffset = offset;
        refusal = "";
        signal();
    }

    /** @param message empty if the reason has ended */
    public void refused(String message) {
        refusal = message;
        signal();
    }

    public void leads(Ownership led) {
        ownership = led;
        signal();
    }

    void leave() {
        left.complete(null);
        signal();
    }
}
