package lock;

import io.muster.Muster;
import io.muster.agent.Ownership;
import java.time.Duration;
import java.util.Optional;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.TimeUnit;
import org.apache.activemq.artemis.lockmanager.DistributedLock;
import org.apache.activemq.artemis.lockmanager.UnavailableStateException;
import org.jspecify.annotations.Nullable;

/** The election for one pair. A broker is a candidate only while it tries for the lock or holds it. Thread-safe. */
final class MusterLock implements DistributedLock {
    private final String id;
    private final String election;
    private final Muster muster;
    private volatile @Nullable Attempt attempt;
    private volatile boolean isClosed;

    MusterLock(String id, Muster muster) {
        this.id = id;
        this.election = "artemis-" + id;
        this.muster = muster;
    }

    @Override
    public String getLockId() {
        return id;
    }

    @Override
    public boolean tryLock() throws UnavailableStateException, InterruptedException {
        return tryLock(0, TimeUnit.SECONDS);
    }

    /** False means that another broker owns the election. If the cluster cannot tell, this throws. */
    @Override
    public boolean tryLock(long timeout, TimeUnit unit) throws UnavailableStateException, InterruptedException {
        if (timeout < 0) {
            throw new IllegalArgumentException("The timeout is negative: " + timeout);
        }
        Attempt entered = enter();
        boolean hasWon = false;
        try {
            hasWon = entered.await(Duration.ofNanos(unit.toNanos(timeout)));
            return hasWon;
        } finally {
            if (!hasWon) {
                unlock();
                checkOpen(); // an UnavailableStateException would make a stopped broker try again
            }
        }
    }

    private synchronized Attempt enter() throws UnavailableStateException {
        checkOpen();
        if (attempt != null) {
            throw new IllegalStateException("The lock " + id + " is already held or requested; unlock it first.");
        }
        Attempt entered = new Attempt(muster, election);
        attempt = entered;
        return entered;
    }

    private void checkOpen() {
        if (isClosed) {
            throw new IllegalStateException("The lock " + id + " is closed.");
        }
    }

    @Override
    public boolean isHeldByCaller() throws UnavailableStateException {
        return ownership().isPresent();
    }

    /**
     * Empty unless this broker has taken the lock.
     *
     * @throws UnavailableStateException if it has lost the lock since
     */
    Optional<Ownership> ownership() throws UnavailableStateException {
        Attempt current = attempt;
        return current == null ? Optional.empty() : current.ownership();
    }

    CompletionStage<Optional<byte[]>> readCheckpoint() {
        return muster.admin().readCheckpoint(election, 0);
    }

    /** Closes the guard and stops the broker. */
    void abandon() {
        Attempt current = attempt;
        if (current != null) {
            current.lose();
        }
    }

    /** Artemis calls this before it opens its acceptors, so this is where the guard is installed. */
    @Override
    public void addListener(UnavailableLockListener listener) {
        Activation activation = Activation.of(listener);
        Attempt current = attempt;
        if (current == null) {
            throw new IllegalStateException("The lock " + id + " is not held.");
        }
        current.protect(activation);
    }

    /** Artemis never calls this, and the guard must stay. */
    @Override
    public void removeListener(UnavailableLockListener listener) {
        throw new UnsupportedOperationException("A broker's listener stays until it unlocks.");
    }

    @Override
    public synchronized void unlock() {
        Attempt current = attempt;
        attempt = null;
        if (current != null) {
            current.end();
        }
    }

    @Override
    public synchronized void close() {
        isClosed = true;
        unlock();
    }

    boolean isClosed() {
        return isClosed;
    }
}
