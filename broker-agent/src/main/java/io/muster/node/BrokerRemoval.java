package io.muster.node;

import io.muster.agent.shell.Agent;
import io.muster.logging.SafeLogger;
import io.muster.metadata.image.broker.RemovedBroker;
import io.muster.metadata.storage.StorageIdentity;
import io.muster.node.voter.VoterRole;
import io.muster.task.Threads;
import java.time.Duration;
import java.util.concurrent.atomic.AtomicBoolean;

/**
 * Stops the broker of a node that is also a voter, once that broker is removed from the cluster. The node continues as a voter only.
 * The removal is read from the voter's own image, so it is found again after a restart. Thread-safe.
 */
final class BrokerRemoval {
    private static final SafeLogger LOG = SafeLogger.of(BrokerRemoval.class);

    private final StorageIdentity identity;
    private final VoterRole voter;
    private final Agent agent;
    private final Duration stopTimeout;
    private final AtomicBoolean isRemoved = new AtomicBoolean();

    /** @param stopTimeout how long the broker's last callbacks may take */
    BrokerRemoval(StorageIdentity identity, VoterRole voter, Agent agent, Duration stopTimeout) {
        this.identity = identity;
        this.voter = voter;
        this.agent = agent;
        this.stopTimeout = stopTimeout;
    }

    /** True if the broker is removed. The first call that finds this begins to stop it. Never blocks. */
    boolean check() {
        boolean isInImage = voter.image()
                .removedBroker(identity.nodeId())
                .filter(removed ->
                        removed.directories().contains(identity.directoryId()) && appliesToThisProcess(removed))
                .isPresent();
        if (isInImage && isRemoved.compareAndSet(false, true)) {
            LOG.warn("{}", notice());
            Threads.startOrRun("muster-broker-removal", true, () -> agent.close(true, stopTimeout));
        }
        return isRemoved.get();
    }

    /** After {@code free-id}, a later start may join. A voter that lags may not have applied that yet. */
    private boolean appliesToThisProcess(RemovedBroker removed) {
        long epoch = agent.status().brokerEpoch();
        return epoch >= 0
                ? epoch <= removed.epoch()
                : !removed.idIsFree()
                        && voter.leaderProblem().isEmpty()
                        && voter.lagProblem(0).isEmpty();
    }

    /** What has happened, and what the operator should do. */
    String notice() {
        return RemovedBroker.voterNotice(identity.nodeId());
    }
}
