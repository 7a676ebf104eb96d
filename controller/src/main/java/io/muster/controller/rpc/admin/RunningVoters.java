package io.muster.controller.rpc.admin;

import io.muster.controller.decide.Voters;
import io.muster.controller.decide.cluster.Reconfiguration;
import io.muster.controller.lease.VoterStop;
import io.muster.controller.runtime.ControllerRuntime;
import io.muster.metadata.log.ReplicationStatus.VoterStatus;
import io.muster.task.SharedThreads;
import java.util.Collection;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import java.util.function.Supplier;

/**
 * Finds out which voters are running before nodes are taken away. Only an answer after the request counts: a voter that crashed a moment
 * ago still has a recent one. Thread-safe.
 */
final class RunningVoters {
    static final long POLL_MS = 20;

    private final ControllerRuntime controller;

    RunningVoters(ControllerRuntime controller) {
        this.controller = controller;
    }

    /** Completes as soon as it is known whether the quorum can do without {@code nodes}; at once if none of them is a voter. */
    CompletableFuture<Voters> before(Collection<Integer> nodes) {
        return poll(nodes, System.nanoTime(), true);
    }

    private CompletableFuture<Voters> poll(Collection<Integer> nodes, long askedNs, boolean isFirst) {
        List<VoterStatus> statuses = controller.log().replication().voters();
        Voters recent = Voters.of(statuses, Long.MAX_VALUE);
        if (recent.objectionToLosing(nodes).isPresent()) {
            return CompletableFuture.completedFuture(recent);
        }
        long waitedMs = TimeUnit.NANOSECONDS.toMillis(System.nanoTime() - askedNs);
        Voters answered = Voters.of(statuses, waitedMs);
        if (answered.objectionToLosing(nodes).isEmpty() || waitedMs > Reconfiguration.RESPONSE_TIMEOUT_MS) {
            return CompletableFuture.completedFuture(answered);
        }
        if (isFirst) {
            var unused = controller.confirm(); // an append, which every running voter answers
        }
        return pause().thenCompose(nothing -> poll(nodes, askedNs, false));
    }

    /**
     * Completes with the reason why leases would expire without {@code nodes}, although the quorum can do without them.
     *
     * @param nowNs by the controller's clock
     */
    CompletableFuture<Optional<String>> leaseObjection(Voters voters, Collection<Integer> nodes, long nowNs) {
        if (voters.among(nodes).isEmpty() || voters.objectionToLosing(nodes).isPresent()) {
            return CompletableFuture.completedFuture(Optional.empty());
        }
        controller.liveness().refreshReports();
        return awaitReports(
                () -> new VoterStop(
                        controller.image(),
                        voters.all(),
                        nodes,
                        controller.liveness().reportsSince(nowNs)),
                Reconfiguration.RESPONSE_TIMEOUT_MS);
    }

    private static CompletableFuture<Optional<String>> awaitReports(Supplier<VoterStop> check, long leftMs) {
        VoterStop stop = check.get();
        Optional<String> objection = stop.objection();
        return objection.isEmpty() || stop.isComplete() || leftMs <= 0
                ? CompletableFuture.completedFuture(objection)
                : pause().thenCompose(nothing -> awaitReports(check, leftMs - POLL_MS));
    }

    private static CompletableFuture<Void> pause() {
        return CompletableFuture.runAsync(
                () -> {}, CompletableFuture.delayedExecutor(POLL_MS, TimeUnit.MILLISECONDS, SharedThreads.BLOCKING));
    }
}
