package io.muster.controller.runtime;

import io.muster.controller.liveness.DeathSigns;
import io.muster.controller.loop.DecisionMaker;
import io.muster.logging.SafeLogger;
import io.muster.metadata.log.MetadataLog;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;
import java.util.function.BiConsumer;

/**
 * The controller of one voter, with its two threads: the decision loop and liveness. Give its {@link #runtime} to
 * {@link MetadataLog#start} as the listener (alone or among others). Thread-safe.
 */
public final class ControllerThreads implements AutoCloseable {
    private static final SafeLogger LOG = SafeLogger.of(ControllerThreads.class);
    private static final long RESIGN_TIMEOUT_MS = 3000;
    private static final long COMMIT_TIMEOUT_MS = 200;

    /** A missed wake-up delays a decision by no more than this. */
    private static final long ACTIVE_SLEEP_NS_MAX = 250_000_000;

    private final MetadataLog log;
    private final LoopThread loop;
    private final LoopThread livenessLoop;
    private final ControllerRuntime runtime;

    /**
     * @param clusterId the cluster of this voter's storage
     * @param signs where it is seen that a broker's process is gone
     * @param onFailure hears that the log cannot go on; the process must end
     */
    public ControllerThreads(
            ControllerSettings settings,
            String clusterId,
            MetadataLog log,
            DeathSigns signs,
            ControllerEvents events,
            BiConsumer<String, Throwable> onFailure) {
        this.log = log;
        this.loop = new LoopThread("muster-controller");
        this.livenessLoop = new LoopThread("muster-liveness");
        Environment environment = new Environment(
                System::nanoTime,
                System::currentTimeMillis,
                loop,
                loop::wake,
                livenessLoop::wake,
                DecisionMaker.HONEST);
        this.runtime = new ControllerRuntime(settings, clusterId, log, signs, environment, events, onFailure);
    }

    /** Starts the threads; before {@link MetadataLog#start}. */
    public void start() {
        loop.start(runtime::poll, () -> soonIfActive(runtime.nextPollNs()));
        livenessLoop.start(runtime::tick, () -> soonIfActive(runtime.nextTickNs()));
    }

    private long soonIfActive(long dueNs) {
        return runtime.isActive() ? Math.min(dueNs, System.nanoTime() + ACTIVE_SLEEP_NS_MAX) : dueNs;
    }

    public ControllerRuntime runtime() {
        return runtime;
    }

    /** True while this voter is the controller. */
    public boolean isActive() {
        return runtime.isActive();
    }

    /** How long the decision loop or liveness has stood still, milliseconds; two seconds at most when all is well. */
    public long stillMs() {
        return TimeUnit.NANOSECONDS.toMillis(Math.max(loop.sinceRoundNs(), livenessLoop.sinceRoundNs()));
    }

    /** Hands leadership to another voter if there is one, then stops deciding. The log stays open. Idempotent. */
    @Override
    public void close() {
        if (runtime.isActive()) {
            try {
                awaitCommit();
                log.resign().toCompletableFuture().get(RESIGN_TIMEOUT_MS, TimeUnit.MILLISECONDS);
            } catch (InterruptedException e) {
                Thread.currentThread().interrupt();
            } catch (ExecutionException | TimeoutException e) {
                LOG.info("Leadership was not handed over before the controller closed: {}", e.toString());
            }
        }
        runtime.onNotLeading("it is closing");
        loop.close();
        livenessLoop.close();
    }

    /** The successor is the follower with the longest log. After one more commit, that is not one that has just gone silent. */
    private void awaitCommit() throws InterruptedException {
        try {
            runtime.confirm().toCompletableFuture().get(COMMIT_TIMEOUT_MS, TimeUnit.MILLISECONDS);
        } catch (ExecutionException | TimeoutException e) {
            LOG.debug("Nothing was committed before the transfer of the leadership: {}", e.toString());
        }
    }
}
