package io.muster.testkit;

import io.muster.agent.NotOwnerException;
import io.muster.agent.Ownership;
import io.muster.agent.Ownership.Hold;
import io.muster.agent.Partition;
import io.muster.agent.ReadySet;
import io.muster.agent.ResourceDetails;
import io.muster.agent.core.port.CheckpointHandle;
import io.muster.task.Waits;
import java.time.Duration;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.Callable;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.concurrent.atomic.AtomicInteger;
import org.jspecify.annotations.Nullable;

/**
 * An ownership for unit tests of a {@link io.muster.agent.Workload}, without a cluster. It is valid until the test calls {@link #end}.
 *
 * <pre>{@code
 * FakeOwnership ownership = FakeOwnership.of("invoices", 3, 7);
 * billing.lead(ownership);
 * ownership.end();
 * billing.release(ownership, Duration.ZERO);
 * assertThat(ownership.running()).isZero();
 * }</pre>
 *
 * <p>Thread-safe.
 */
public final class FakeOwnership implements Ownership {
    private static final long RESOURCE_ID = 1;
    private static final long LEASE_NS = 2_000_000_000L;

    private final Partition partition;
    private final long epoch;
    private final AtomicInteger running = new AtomicInteger();
    private volatile boolean valid = true;
    private boolean suspended;
    private volatile long endedNanos;
    private volatile double load = 1;
    private volatile int partitions;
    private volatile String givenUpFor = "";
    private volatile Map<String, String> properties = Map.of();

    private volatile @Nullable FakeReplicas replicas;
    private byte @Nullable [] checkpoint;
    private boolean isHandingOver;

    private FakeOwnership(Partition partition, long epoch) {
        this.partition = partition;
        this.epoch = epoch;
    }

    /** A valid ownership of one partition of {@code resource}. */
    public static FakeOwnership of(String resource, int partition, long epoch) {
        return new FakeOwnership(new Partition(resource, RESOURCE_ID, partition), epoch);
    }

    /** Simulates lease expiry or a revocation: the ownership becomes permanently invalid. Running actions continue. */
    public void end() {
        end(false);
    }

    /**
     * Simulates a planned hand-over: like {@link #end}, but checkpoints are still saved, as in {@code release}, until {@link #end} is called.
     *
     * @since 0.4.0
     */
    public void handOver() {
        end(true);
    }

    private void end(boolean acceptsSaves) {
        synchronized (this) {
            isHandingOver = acceptsSaves && (valid || isHandingOver);
            invalidate();
        }
        FakeReplicas replicated = replicas;
        if (replicated != null) {
            replicated.end();
        }
    }

    private synchronized void invalidate() {
        endedNanos = System.nanoTime();
        valid = false;
        suspended = false;
        notifyAll();
    }

    /** Simulates lease expiry within {@code broker.lease.grace.ms}: the ownership is not valid until {@link #resume}. */
    public synchronized void suspend() {
        if (valid) {
            invalidate();
            suspended = true;
        }
    }

    /** Simulates lease renewal. Does nothing unless the ownership is suspended. */
    public synchronized void resume() {
        valid |= suspended;
        suspended = false;
        notifyAll();
    }

    @Override
    public synchronized boolean isSuspended() {
        return suspended;
    }

    @Override
    public synchronized boolean awaitValid(Duration timeout) throws InterruptedException {
        long deadlineNs = Waits.deadlineNs(timeout);
        while (suspended && deadlineNs - System.nanoTime() > 0) {
            TimeUnit.NANOSECONDS.timedWait(this, deadlineNs - System.nanoTime());
        }
        return valid;
    }

    /**
     * Makes the partition a replicated one, with this broker (node 1) and these followers in its ready set. Call it before {@code lead}.
     *
     * @return a fake of the controller and the clock
     */
    public FakeReplicas replicate(int minReady, int... followers) {
        FakeReplicas made = new FakeReplicas(this, minReady, followers);
        replicas = made;
        return made;
    }

    @Override
    public ReadySet readySet() {
        FakeReplicas replicated = replicas;
        return replicated == null ? Ownership.super.readySet() : replicated.readySet();
    }

    /** Guarded actions that are running, and holds that are open. */
    public int running() {
        return running.get();
    }

    /** Why the workload has given it up; empty if it has not. */
    public String givenUpFor() {
        return givenUpFor;
    }

    /**
     * Sets the value of {@code resource().partitions()}, which maps keys to partitions.
     *
     * @since 0.7.0
     */
    public FakeOwnership withPartitions(int count) {
        partitions = count;
        return this;
    }

    /** Sets the value of {@code resource().properties()}. */
    public FakeOwnership withProperties(Map<String, String> newProperties) {
        properties = newProperties;
        return this;
    }

    /**
     * Sets the checkpoint that an earlier owner has saved.
     *
     * @since 0.4.0
     */
    public synchronized FakeOwnership withCheckpoint(byte[] value) {
        CheckpointHandle.checkSize(this, value);
        checkpoint = value.clone();
        return this;
    }

    @Override
    public synchronized Optional<byte[]> checkpoint() {
        return Optional.ofNullable(checkpoint).map(byte[]::clone);
    }

    /**
     * Commits immediately, unless the test has ended the ownership.
     *
     * @since 0.4.0
     */
    @Override
    public synchronized CompletionStage<Void> saveCheckpoint(byte[] value) {
        CheckpointHandle.checkSize(this, value);
        if (!valid && !suspended && !isHandingOver) {
            return CompletableFuture.failedStage(new NotOwnerException(this, "the test has ended it"));
        }
        checkpoint = value.clone();
        return CompletableFuture.completedStage(null);
    }

    /** The load that was reported last; 1 if none was. */
    public double load() {
        return load;
    }

    @Override
    public Partition partition() {
        return partition;
    }

    /** 1. */
    @Override
    public int nodeId() {
        return 1;
    }

    /** A resource with as many partitions as this one needs. */
    @Override
    public ResourceDetails resource() {
        FakeReplicas replicated = replicas;
        return new ResourceDetails(
                partition.resource(),
                Math.max(partitions, partition.number() + 1),
                replicated == null ? 1 : replicated.count(),
                replicated != null,
                Map.of(),
                properties);
    }

    @Override
    public void giveUp(String reason) {
        if (valid || isSuspended()) {
            givenUpFor = reason;
            handOver();
        }
    }

    @Override
    public long epoch() {
        return epoch;
    }

    @Override
    public long validUntilNanos() {
        return valid ? System.nanoTime() + LEASE_NS : endedNanos;
    }

    @Override
    public boolean isValid() {
        return valid;
    }

    @Override
    public <T> T guard(Callable<T> action) throws Exception {
        try (Hold hold = hold()) {
            return action.call();
        }
    }

    @Override
    public <T> T guardAndConfirm(Callable<T> action) throws Exception {
        return guard(() -> {
            T result = action.call();
            check();
            return result;
        });
    }

    @Override
    public Hold hold() {
        check();
        running.incrementAndGet();
        AtomicBoolean isOpen = new AtomicBoolean(true);
        return () -> {
            if (isOpen.getAndSet(false)) {
                running.decrementAndGet();
            }
        };
    }

    private void check() {
        if (!valid) {
            throw new NotOwnerException(this, isSuspended() ? "the test has suspended it" : "the test has ended it");
        }
    }

    @Override
    public void reportLoad(double newLoad) {
        if (valid) {
            load = newLoad;
        }
    }
}
