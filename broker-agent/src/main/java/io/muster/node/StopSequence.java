package io.muster.node;

import io.muster.agent.shell.Agent;
import io.muster.config.BrokerKeys;
import io.muster.logging.SafeLogger;
import io.muster.node.config.NodeConfig;
import io.muster.node.voter.VoterRole;
import io.muster.rpc.v1.VoterHalt;
import io.muster.task.Threads;
import io.muster.task.Waits;
import java.time.Duration;
import java.util.Collections;
import java.util.List;
import java.util.concurrent.CountDownLatch;
import org.jspecify.annotations.Nullable;

/** The order in which a node stops: first its ownerships, then the application's data, then its voter, then its ports and storage. */
record StopSequence(
        NodeConfig config,
        NodeResources resources,
        NodeShutdown shutdown,
        @Nullable VoterRole voter,
        @Nullable Agent agent,
        @Nullable BrokerLeave leave,
        @Nullable DataFlush dataFlush) {
    private static final SafeLogger LOG = SafeLogger.of(StopSequence.class);

    /** How long the components may take to close once the node owns nothing. */
    private static final Duration CLOSE_TIMEOUT = Duration.ofSeconds(10);

    /** How long a voter that ends the quorum waits for the last saves of the running brokers. */
    private static final Duration LAST_SAVES_TIMEOUT = Duration.ofSeconds(10);

    /** The first half of an orderly stop. Afterwards the node owns nothing, and still follows the log. */
    void handOver() {
        LOG.info("Node {} is stopping", config.nodeId());
        long deadlineNs = Waits.deadlineNs(shutdownTimeout());
        Duration handOverMin = shutdownTimeout().dividedBy(4);
        if (leave != null && config.get(BrokerKeys.LEAVE_ON_SHUTDOWN)) {
            leave.moveReplicas(shutdownTimeout().minus(handOverMin), () -> false);
        }
        if (voter != null) {
            // Not on this thread: it reads the disk, which may hang.
            Threads.startOrRun("muster-exit-notice", true, voter::announceExit);
        }
        stopAgent(true, Duration.ofNanos(Math.max(deadlineNs - System.nanoTime(), handOverMin.toNanos())));
        if (dataFlush != null) {
            dataFlush.run(flushTimeout());
        }
        if (leave != null) {
            leave.finish(); // before the voter stops: the quorum may need it
        }
    }

    /** The second half. */
    void disconnect() {
        try {
            if (voter != null) {
                voter.awaitStoppingBrokers(stopLimit().minus(shutdown.sinceHandOverBegan()));
                voter.awaitLastSaves(Collections.min(List.of(LAST_SAVES_TIMEOUT, stopLimit())));
            }
        } finally {
            closeWithTimeout(() -> {
                if (voter != null) {
                    voter.awaitOwnBrokerFenced(config.nodeId());
                    voter.resign();
                }
                resources.closeAll();
            });
        }
        LOG.info("Node {} has stopped", config.nodeId());
    }

    /** Hands over the work of a node whose voter was removed from the quorum. Its broker stays registered. */
    void afterVoterRemoval() {
        if (agent != null) {
            agent.reopenFeed("it was removed from the quorum");
        }
        shutdown.handOver(() -> {
            stopAgent(true, shutdownTimeout());
            if (dataFlush != null) {
                dataFlush.run(flushTimeout());
            }
        });
        abortComponents();
    }

    /** Stops without handing over, like a crash, but closes every guard before the port. */
    void abort() {
        stopAgent(false, Duration.ZERO);
        shutdown.handOver(() -> {}); // the flush of a hand-over in progress must end while the directory is locked
        abortComponents();
    }

    private void abortComponents() {
        closeWithTimeout(() -> {
            if (voter != null) {
                voter.awaitOwnBrokerFenced(config.nodeId());
                voter.abort();
            }
            resources.closeAll();
        });
    }

    void abandonStart() {
        stopAgent(false, Duration.ZERO);
        resources.closeAll();
    }

    Duration maxDuration() {
        Duration lease = agent == null ? Duration.ofMillis(config.get(BrokerKeys.LEASE_MS)) : agent.leaseLength();
        return stopLimit()
                .plus(voter == null ? Duration.ZERO : LAST_SAVES_TIMEOUT)
                .plus(lease.multipliedBy(2))
                .plus(CLOSE_TIMEOUT)
                .plus(CLOSE_TIMEOUT)
                .plus(mayLeave() ? BrokerLeave.OVERHEAD : Duration.ZERO)
                .plus(dataFlush == null ? Duration.ZERO : flushTimeout());
    }

    private boolean mayLeave() {
        return leave != null && (leave.isRequested() || config.get(BrokerKeys.LEAVE_ON_SHUTDOWN));
    }

    private Duration flushTimeout() {
        return shutdownTimeout().compareTo(CLOSE_TIMEOUT) > 0 ? shutdownTimeout() : CLOSE_TIMEOUT;
    }

    private Duration stopLimit() {
        return Duration.ofMillis(BrokerKeys.stopLimitMs(config.settings()));
    }

    private boolean waitsForWork() {
        return shutdown.sinceHandOverBegan().compareTo(stopLimit()) < 0
                && !shutdown.selfStop().isFound();
    }

    Duration shutdownTimeout() {
        return Duration.ofMillis(config.get(BrokerKeys.SHUTDOWN_TIMEOUT_MS));
    }

    /**
     * Returns when nothing runs under any ownership, or no ownership can be valid any more. Before that, the port must stay open and
     * the directory locked: a closed port or a free lock proves to others that this broker owns nothing.
     */
    private void stopAgent(boolean graceful, Duration timeout) {
        if (agent != null) {
            if (voter != null && voter.halt().filter(VoterHalt::getFilesLost).isPresent()) {
                agent.expectNoController();
            }
            agent.close(graceful, timeout, this::waitsForWork);
        }
    }

    /** Waits for {@code closing}, with a timeout: a disk may hang. This node owns nothing by now. */
    private void closeWithTimeout(Runnable closing) {
        CountDownLatch done = new CountDownLatch(1);
        Threads.startOrRun("muster-parts-closing", true, () -> {
            try {
                closing.run();
            } catch (RuntimeException | Error e) {
                LOG.warn("Closing node {} failed, closing its remaining components: {}", config.nodeId(), e.toString());
                resources.closeAll();
            } finally {
                done.countDown();
            }
        });
        if (!Waits.uninterruptibly(done, Waits.deadlineNs(CLOSE_TIMEOUT))) {
            LOG.warn("Some components of node {} are still closing; it no longer owns any partition", config.nodeId());
        }
    }
}
