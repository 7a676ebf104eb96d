package io.muster;

import io.muster.agent.NotOwnerException;
import io.muster.agent.Ownership;
import io.muster.agent.Partition;
import io.muster.agent.ReadySet;
import io.muster.agent.ResourceDetails;
import java.time.Duration;
import java.util.Optional;
import java.util.concurrent.Callable;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.atomic.AtomicBoolean;

/** The ownership of a partition as one run of a key sees it: it also ends when the key is removed, or moves to another partition. Thread-safe. */
final class KeyOwnership implements Ownership {
    private final KeyWorker worker;
    private final Ownership whole;
    private volatile boolean wasRefused;

    KeyOwnership(KeyWorker worker) {
        this.worker = worker;
        this.whole = worker.owner().ownership();
    }

    /** True if the run is neither done nor a failure, however it has returned. */
    boolean wasCutShort() {
        return wasRefused || !isValid();
    }

    private boolean hasKey() {
        worker.owner().followGrowth();
        return !worker.isStopped();
    }

    @Override
    public Hold hold() {
        beginStep();
        Hold held;
        try {
            held = whole.hold();
        } catch (NotOwnerException e) {
            wasRefused = true;
            worker.stepEnded();
            throw e;
        }
        AtomicBoolean isOpen = new AtomicBoolean(true);
        return () -> {
            if (isOpen.getAndSet(false)) {
                held.close();
                worker.stepEnded();
            }
        };
    }

    /** No hold, because a stop recognises its caller only in a guard. */
    @Override
    public <T> T guard(Callable<T> action) throws Exception {
        beginStep();
        AtomicBoolean isAdmitted = new AtomicBoolean();
        try {
            return whole.guard(() -> {
                isAdmitted.set(true);
                return action.call();
            });
        } finally {
            if (!isAdmitted.get()) {
                wasRefused = true;
            }
            worker.stepEnded();
        }
    }

    private void beginStep() {
        worker.stepBegan();
        if (!hasKey()) {
            wasRefused = true;
            worker.stepEnded();
            throw new NotOwnerException(whole, "the worker of this key was stopped");
        }
    }

    @Override
    public <T> T guardAndConfirm(Callable<T> action) throws Exception {
        return guard(() -> whole.guardAndConfirm(action));
    }

    @Override
    public boolean isValid() {
        return whole.isValid() && hasKey();
    }

    @Override
    public boolean isSuspended() {
        return whole.isSuspended() && hasKey();
    }

    @Override
    public boolean awaitValid(Duration timeout) throws InterruptedException {
        return hasKey() && whole.awaitValid(timeout) && hasKey();
    }

    @Override
    public Partition partition() {
        return whole.partition();
    }

    @Override
    public int nodeId() {
        return whole.nodeId();
    }

    @Override
    public ResourceDetails resource() {
        return whole.resource();
    }

    @Override
    public long epoch() {
        return whole.epoch();
    }

    @Override
    public long validUntilNanos() {
        return whole.validUntilNanos();
    }

    @Override
    public void giveUp(String reason) {
        whole.giveUp(reason);
    }

    @Override
    public void reportLoad(double load) {
        whole.reportLoad(load);
    }

    @Override
    public Optional<byte[]> checkpoint() {
        return whole.checkpoint();
    }

    @Override
    public CompletionStage<Void> saveCheckpoint(byte[] value) {
        return whole.saveCheckpoint(value);
    }

    @Override
    public ReadySet readySet() {
        return whole.readySet();
    }

    @Override
    public String toString() {
        return whole.toString();
    }
}
