package io.muster.agent.shell;

import io.muster.agent.core.port.AgentState;

/**
 * The state of an agent at one instant, for health checks, metrics and the status page.
 *
 * @param state in which state it is
 * @param because why it is in this state, for people
 * @param brokerEpoch the newest broker epoch, -1 before the first registration
 * @param controller "host:port" of the controller of the open session, empty when there is none
 * @param leaseUntilNanos {@link System#nanoTime} until which the newest lease holds
 * @param owned partitions that this broker leads under an open ownership
 * @param replicas partitions that this broker has a replica of
 * @param appliedOffset the image holds every batch below this offset
 * @param committedOffset the controller's committed offset, as far as it is known here
 * @param callbacksRunning calls into the application that are running
 * @param callbacksHung calls that have been running for more than ten seconds
 * @param callbacksDelayed calls that wait for a thread behind one that has waited for more than two seconds
 * @param partitionsNeedingNoQuorum those of the owned partitions that are served without a lease too
 * @param partitionsFailing partitions whose last callback threw and will be tried again
 * @param partitionsWaiting partitions whose application threw {@link io.muster.agent.RetryLater}
 * @param addressProblem why the controller cannot reach this broker at its advertised address, empty when it can
 * @param serviceProblem why this process is taken for a broken version, empty if it is not
 * @param rolloutProblem why the rollout gate is closed, empty if it is open
 * @param hasRolloutFailed a failure has closed the rollout gate
 * @param oldestPendingSaveNs how long the oldest save of a checkpoint has waited for its result, 0 if none is pending
 * @param rejectedSaves saves of checkpoints that were rejected since the start
 */
public record AgentStatus(
        AgentState state,
        String because,
        long brokerEpoch,
        String controller,
        long leaseUntilNanos,
        int owned,
        int replicas,
        long appliedOffset,
        long committedOffset,
        int callbacksRunning,
        int callbacksHung,
        int callbacksDelayed,
        int partitionsNeedingNoQuorum,
        int partitionsFailing,
        int partitionsWaiting,
        String addressProblem,
        String serviceProblem,
        String rolloutProblem,
        boolean hasRolloutFailed,
        long oldestPendingSaveNs,
        long rejectedSaves) {
    /** Milliseconds of lease left at {@code nowNs}; 0 when there is none. */
    public long leaseLeftMs(long nowNs) {
        return Math.max(0, (leaseUntilNanos - nowNs) / 1_000_000);
    }
}
