package lock;

import io.muster.Candidacy;
import io.muster.Muster;
import io.muster.agent.Ownership;
import io.muster.agent.Workload;
import io.muster.error.MusterException;
import io.muster.routes.Leader;
import io.muster.routes.RoutesWatch;
import java.time.Duration;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Semaphore;
import java.util.concurrent.TimeUnit;
import org.apache.activemq.artemis.lockmanager.UnavailableStateException;
import org.jspecify.annotations.Nullable;

/**
 * One candidacy, from {@code tryLock} to {@code unlock}. It uses only one ownership: after a lapse, the other broker may have been active, and
 * this journal may be stale. Thread-safe.
 */
final class Attempt {
    /** For the cluster's decision. It covers a controller failover and the lease of a dead owner. */
    private static final Duration DECISION_TIMEOUT = Duration.ofSeconds(10);

    private final Muster muster;
    private final Candidacy candidacy;
    /** Completes when the broker must stop. */
    private final CompletableFuture<@Nullable Void> mustStop = new CompletableFuture<>();

    private final CompletableFuture<@Nullable Void> ended = new CompletableFuture<>();
    private volatile @Nullable Ownership won;
    private volatile boolean isLost;

    Attempt(Muster muster, String election) throws UnavailableStateException {
        this.muster = muster;
        try {
            candidacy = muster.enter(election, new Calls());
        } catch (MusterException e) {
            throw new UnavailableStateException(e);
        }
    }

    /** True if this broker owns the election, and false if another one still does after the timeout. */
    boolean await(Duration timeout) throws UnavailableStateException, InterruptedException {
        try {
            Optional<Ownership> ownership = candidacy.awaitOwnership(timeout);
            if (ownership.isEmpty()) {
                Leader owner = candidacy
                        .awaitOwner(DECISION_TIMEOUT)
                        .orElseThrow(() -> new UnavailableStateException("Muster has not decided on the owner of "
                                + candidacy.name() + "; run 'muster health'."));
                if (owner.nodeId() != muster.nodeId()) {
                    return false;
                }
                ownership = candidacy.ownership();
            }
            won = ownership.orElseThrow(this::loss);
            return true;
        } catch (MusterException e) {
            throw new UnavailableStateException(e);
        }
    }

    /** Empty until {@link #await} has returned true. */
    Optional<Ownership> ownership() throws UnavailableStateException {
        if (won != null && !isValid()) {
            throw loss();
        }
        return Optional.ofNullable(won);
    }

    private UnavailableStateException loss() {
        return new UnavailableStateException("This broker has lost its ownership of " + candidacy.name() + ".");
    }

    /** A suspension counts as a loss: the guard has closed the link to the backup, and the sequence could not be raised. */
    private boolean isValid() {
        Ownership ownership = won;
        if (ownership != null && !ownership.isValid() && !isLost) {
            lose();
        }
        return ownership != null && !isLost;
    }

    /** Guards the broker's connections, and stops the broker when the ownership ends. */
    void protect(Activation activation) {
        Guard guard = new Guard(activation, this::isValid);
        activation.server().registerBrokerPlugin(guard);
        var unusedRemoval = ended.thenRun(() -> activation.server().unRegisterBrokerPlugin(guard));
        var unusedStop = mustStop.thenRun(() -> {
            if (!ended.isDone()) {
                activation.stopServer();
            }
        });
    }

    void lose() {
        isLost = true;
        mustStop.complete(null);
    }

    /** Leaves the election. An owner waits for the cluster to record that, so that the next {@code tryLock} of any broker sees it. */
    void end() {
        isLost = true;
        ended.complete(null);
        candidacy.close();
        Ownership ownership = won;
        if (ownership != null) {
            awaitRevoke(ownership.epoch(), ownership.validUntilNanos());
        }
    }

    private void awaitRevoke(long epoch, long deadlineNs) {
        Semaphore changes = new Semaphore(0);
        RoutesWatch watch = muster.watch(change -> changes.release());
        try {
            while (muster.leaderOf(candidacy.name(), 0).map(Leader::epoch).orElse(-1L) == epoch) {
                if (!changes.tryAcquire(deadlineNs - System.nanoTime(), TimeUnit.NANOSECONDS)) {
                    return;
                }
            }
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
        } finally {
            watch.close();
        }
    }

    private final class Calls implements Workload {
        @Override
        public void lead(Ownership ownership) {}

        /** On SIGTERM, the ownership stays valid until Artemis has stopped in order. */
        @Override
        public void beforeRelease(Ownership ownership, Duration timeLeft) throws Exception {
            mustStop.complete(null);
            ended.get(timeLeft.toNanos(), TimeUnit.NANOSECONDS);
        }

        @Override
        public void release(Ownership ownership, Duration timeLeft) {
            lose();
        }
    }
}
