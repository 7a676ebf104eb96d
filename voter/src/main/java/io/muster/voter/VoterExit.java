package io.muster.voter;

import io.muster.config.BrokerKeys;
import io.muster.controller.lease.Promises;
import io.muster.controller.runtime.ControllerThreads;
import io.muster.logging.SafeLogger;
import io.muster.metadata.log.VoterSeat;
import io.muster.node.voter.VoterRole;
import io.muster.quorum.engine.RatisMetadataLog;
import io.muster.task.Waits;
import java.time.Duration;
import java.util.Collections;
import java.util.List;
import java.util.Set;
import java.util.concurrent.locks.LockSupport;
import java.util.function.BooleanSupplier;
import java.util.function.Supplier;
import java.util.stream.Collectors;

/**
 * The waits of a voter whose node shuts down, because the last saves of brokers need the quorum; {@link VoterRole} defines each.
 * {@link ExitingVoter} decides whether this voter is needed. A failover during a wait does not end it. Thread-safe.
 */
final class VoterExit {
    private static final SafeLogger LOG = SafeLogger.of(VoterExit.class);
    private static final long OWN_FENCE_WAIT_NS = 500_000_000;
    private static final long OWN_FENCE_STEP_NS = 2_000_000;

    private final int nodeId;
    private final RatisMetadataLog log;
    private final LogView view;
    private final ControllerThreads controller;
    private final ExitingVoter exit;

    VoterExit(int nodeId, RatisMetadataLog log, LogView view, ControllerThreads controller, ExitingVoter exit) {
        this.nodeId = nodeId;
        this.log = log;
        this.view = view;
        this.controller = controller;
        this.exit = exit;
    }

    void awaitStoppingBrokers(Duration timeout) {
        BooleanSupplier isNeeded =
                () -> view.isLoaded() && exit.seesStoppingOwner(view.image(), exitingVoters()) && observeQuorum();
        if (!isNeeded.getAsBoolean()) {
            return;
        }
        LOG.info("Voter {} stays until the other stopping brokers have released their partitions", nodeId);
        if (!stayWhile(isNeeded, timeout)) {
            LOG.warn(
                    "Voter {} no longer waits for the stopping brokers, which may lose their last checkpoints. Raise {}.",
                    nodeId,
                    BrokerKeys.SHUTDOWN_TIMEOUT_MS.name());
        }
    }

    void awaitLastSaves(Duration timeout) {
        if (!view.isLoaded()) {
            return;
        }
        Promises promises = controller.runtime().promises();
        Supplier<List<Integer>> owing = () -> promises.owingSaves(view.image()).stream()
                .filter(id -> id != nodeId)
                .toList();
        BooleanSupplier isNeeded = () -> !owing.get().isEmpty() && observeQuorum();
        // The other voters count only once they have answered.
        Duration forAnswers = log.seats().size() <= 2
                ? Duration.ZERO
                : Collections.min(List.of(Duration.ofMillis(2 * ExitingVoter.ASK_MS), timeout.dividedBy(2)));
        if (stayWhile(isNeeded, forAnswers)) {
            return;
        }
        promises.announceExit();
        if (!stayWhile(isNeeded, timeout.minus(forAnswers))) {
            LOG.warn(
                    "Voter {} ends the quorum before the brokers {} have released their partitions. They may repeat work.",
                    nodeId,
                    owing.get());
        }
    }

    /** Returns false at the timeout. */
    private static boolean stayWhile(BooleanSupplier isNeeded, Duration timeout) {
        try {
            return Waits.until(() -> !isNeeded.getAsBoolean(), timeout);
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
            return true;
        }
    }

    private Set<Integer> exitingVoters() {
        long nowNs = System.nanoTime();
        return log.seats().stream()
                .filter(seat -> log.exits().isExiting(seat.raftId(), nowNs))
                .map(VoterSeat::nodeId)
                .collect(Collectors.toSet());
    }

    /** Looks at the quorum, notes a missing leader, and returns whether this voter sustains it. */
    private boolean observeQuorum() {
        Set<Integer> voters = log.seats().stream().map(VoterSeat::nodeId).collect(Collectors.toSet());
        Set<Integer> exiting = exitingVoters();
        boolean knowsLeader = view.leaderId() >= 0;
        long nowNs = System.nanoTime();
        if (!knowsLeader) {
            exit.sawNoLeader(nowNs);
        }
        return exit.sustainsQuorum(voters, exiting, knowsLeader, nowNs);
    }

    void awaitOwnBrokerFenced(int id) {
        if (!controller.isActive()) {
            return;
        }
        long deadline = System.nanoTime() + OWN_FENCE_WAIT_NS;
        int leaders = log.image().work(id).leaders();
        while (controller.isActive()
                && log.image().broker(id).filter(broker -> !broker.isFenced()).isPresent()
                && System.nanoTime() - deadline < 0) {
            LockSupport.parkNanos(OWN_FENCE_STEP_NS);
            int left = log.image().work(id).leaders();
            if (left < leaders) { // a large fence takes several batches
                leaders = left;
                deadline = System.nanoTime() + OWN_FENCE_WAIT_NS;
            }
        }
    }
}
