package io.muster.agent.core.port;

import io.muster.agent.Partition;
import io.muster.agent.Preparation;
import io.muster.rpc.v1.PrepareProgress;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/** One call of {@code prepare}: its cancellation and its progress. Thread-safe. */
public final class PreparationHandle implements Preparation {
    private final Partition partition;
    private final Map<String, String> properties;
    private final Consumer<PreparationHandle> onFirstProgress;

    private boolean started;
    private boolean cancelled;
    private boolean ended;
    private long done;
    private long total;
    /** Made on demand, because most calls never need it. */
    private @Nullable CompletableFuture<Boolean> cancellation;

    private @Nullable CompletableFuture<?> cancelActions;

    /** @param onFirstProgress called once, on the application's thread */
    public PreparationHandle(
            Partition partition, Map<String, String> properties, Consumer<PreparationHandle> onFirstProgress) {
        this.partition = partition;
        this.properties = properties;
        this.onFirstProgress = onFirstProgress;
    }

    @Override
    public Partition partition() {
        return partition;
    }

    @Override
    public Map<String, String> properties() {
        return properties;
    }

    @Override
    public void reportProgress(long newDone, long newTotal) {
        if (newDone < 0 || newDone > newTotal) {
            throw new IllegalArgumentException("the progress of " + partition + " is " + newDone + " of " + newTotal
                    + "; report a number from 0 to the total");
        }
        boolean isFirst;
        synchronized (this) {
            if (newTotal == 0) {
                return;
            }
            isFirst = total == 0;
            done = newDone;
            total = newTotal;
        }
        if (isFirst) {
            onFirstProgress.accept(this);
        }
    }

    /** The work done, as reported last. */
    public synchronized long done() {
        return done;
    }

    public synchronized PrepareProgress progress() {
        return PrepareProgress.newBuilder()
                .setResourceId(partition.resourceId())
                .setPartition(partition.number())
                .setDone(done)
                .setTotal(total)
                .build();
    }

    @Override
    public synchronized boolean isCancelled() {
        return cancelled;
    }

    @Override
    public void onCancel(Runnable action) {
        var unused = cancellation().thenRun(action);
        if (isCancelled()) {
            runCancelActions();
        }
    }

    private synchronized CompletableFuture<Boolean> cancellation() {
        if (cancellation == null) {
            cancellation = new CompletableFuture<>();
        }
        return cancellation;
    }

    /** True if the application has called {@link #onCancel}. */
    public synchronized boolean hasCancelActions() {
        return cancellation != null;
    }

    /** Runs the application's actions on this thread; for a cancelled call. */
    public void runCancelActions() {
        cancellation().complete(true);
    }

    /** The cancel actions run on another thread, until {@code running} completes. */
    public synchronized void cancelActionsEndWith(CompletableFuture<?> running) {
        cancelActions = running;
    }

    /** The cancel actions, if they are still running. The partition's next call must wait for them. */
    public synchronized Optional<CompletableFuture<?>> runningCancelActions() {
        return cancelActions == null || cancelActions.isDone() ? Optional.empty() : Optional.of(cancelActions);
    }

    /** The application is about to be called. Returns false if the call was cancelled and must not be made. */
    public synchronized boolean start() {
        started = !cancelled;
        return started;
    }

    public synchronized boolean hasStarted() {
        return started;
    }

    /** Returns false if it was cancelled before. */
    public synchronized boolean cancel() {
        boolean isFirst = !cancelled;
        cancelled = true;
        return isFirst;
    }

    public synchronized void end() {
        ended = true;
    }

    public synchronized boolean hasEnded() {
        return ended;
    }
}
