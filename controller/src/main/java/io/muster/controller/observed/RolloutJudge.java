package io.muster.controller.observed;

import io.muster.client.status.RolloutGates;
import io.muster.controller.placement.rules.BrokerUse;
import io.muster.controller.placement.rules.Candidacies;
import io.muster.metadata.image.MetadataImage;
import io.muster.metadata.image.PartitionState;
import io.muster.metadata.image.broker.Broker;
import io.muster.rpc.v1.ControllerFailures;
import io.muster.rpc.v1.FailedPartition;
import io.muster.rpc.v1.PartitionStatus.Service;
import io.muster.rpc.v1.RolloutEvidence;
import io.muster.rpc.v1.RolloutVerdict;
import io.muster.rpc.v1.RolloutVerdict.Start;
import java.util.Map;
import java.util.concurrent.ConcurrentHashMap;
import java.util.stream.Stream;

/**
 * Tells a broker's rollout gate what only the controller knows: whether the cluster kept running during its restart, and how its failed
 * and pending partitions fare in other processes. A partition counts as having worked unless one of them reported the same.
 * Thread-safe.
 */
public final class RolloutJudge {
    private final long termOffset;
    private final Map<Integer, BrokerReport> reports;
    /** The last report of each broker's previous process, if that ran in this term or on the last controller's node. */
    private final Map<Integer, RolloutReport> predecessors = new ConcurrentHashMap<>();

    /** @param reports a live view, by broker id */
    RolloutJudge(long termOffset, Map<Integer, BrokerReport> reports) {
        this.termOffset = termOffset;
        this.reports = reports;
    }

    void replaced(int broker, BrokerReport predecessor) {
        predecessors.put(broker, predecessor.rollout());
    }

    /** The failed and pending partitions that the broker has last reported. */
    public ControllerFailures failuresOf(int broker) {
        BrokerReport report = reports.get(broker);
        RolloutEvidence evidence = (report == null ? RolloutReport.NONE : report.rollout()).evidence();
        return ControllerFailures.newBuilder()
                .setBrokerId(broker)
                .addAllFailures(evidence.getFailuresList())
                .addAllPending(evidence.getPendingList())
                .build();
    }

    /** Takes over what an earlier controller knew of its own broker. */
    public void inherit(ControllerFailures carried) {
        RolloutEvidence evidence = RolloutEvidence.newBuilder()
                .addAllFailures(carried.getFailuresList())
                .addAllPending(carried.getPendingList())
                .build();
        predecessors.computeIfAbsent(carried.getBrokerId(), unused -> RolloutReport.of(evidence, 0));
    }

    void forget(int broker) {
        predecessors.remove(broker);
    }

    RolloutVerdict judge(Observation observation, Broker broker) {
        long stopOffset =
                predecessors.getOrDefault(broker.id(), RolloutReport.NONE).runningOffset();
        RolloutVerdict.Builder verdict = RolloutVerdict.newBuilder()
                .setStart(start(observation, broker, stopOffset > 0 ? stopOffset : termOffset))
                .setInMaintenance(BrokerUse.of(observation.image(), broker) == BrokerUse.MAINTENANCE);
        RolloutEvidence evidence =
                observation.broker(broker.id()).report().rollout().evidence();
        long restartOffset = stopOffset > 0 ? stopOffset : broker.epoch();
        // Long after its start, a process is excused by any other that fails too.
        long excusedUntil = evidence.getWasOpen() ? Long.MAX_VALUE : restartOffset;
        for (FailedPartition failure : evidence.getFailuresList()) {
            boolean lacksHistory = failure.getResourceId() >= restartOffset;
            verdict.addFailures(locate(observation, broker.id(), failure)
                    .setFailedBefore(
                            failure.getSuspect() && (lacksHistory || isExcused(broker.id(), failure, excusedUntil))));
        }
        for (FailedPartition pending : evidence.getPendingList()) {
            verdict.addPending(locate(observation, broker.id(), pending)
                    .setFailedBefore(pending.getSuspect()
                            && (pending.getResourceId() >= restartOffset
                                    || isExcused(broker.id(), pending, restartOffset))));
        }
        return verdict.build();
    }

    /** A start is cold unless another process is older than {@code stopOffset}, or was ready a whole window before this one. */
    private static Start start(Observation observation, Broker broker, long stopOffset) {
        long earlyMs = broker.absence().seenMs() - RolloutGates.WINDOW.toMillis();
        Start start = Start.COLD;
        for (Broker other : observation.image().brokers()) {
            if (other.id() != broker.id()
                    && other.isLive()
                    && (other.epoch() < stopOffset || other.absence().seenMs() <= earlyMs)) {
                if (observation.broker(other.id()).isHeard()) {
                    return Start.ROLLING;
                }
                start = Start.UNDECIDED;
            }
        }
        return start;
    }

    private static RolloutVerdict.Failure.Builder locate(Observation observation, int broker, FailedPartition failure) {
        RolloutVerdict.Failure.Builder verdict = RolloutVerdict.Failure.newBuilder()
                .setResourceId(failure.getResourceId())
                .setPartition(failure.getPartition());
        MetadataImage image = observation.image();
        PartitionState state =
                image.partition(failure.getResourceId(), failure.getPartition()).orElse(null);
        if (state == null || state.resource().isPaused()) {
            return verdict.setObsolete(true);
        }
        boolean isServedElsewhere = state.leader() != broker
                && observation.service(state) == Service.SERVED
                && !observation.jobs().isFailing(state) // its new owner may not have run it yet
                && !observation.broker(state.leader()).report().rollout().lists(failure);
        // An election is not taken from its owner for a retry, so the broker could never clear the failure.
        return isServedElsewhere && Candidacies.isElection(image, state.resource())
                ? verdict.setObsolete(true)
                : verdict.setServedElsewhere(isServedElsewhere);
    }

    private boolean isExcused(int broker, FailedPartition failure, long untilOffset) {
        Stream<RolloutReport> others = reports.entrySet().stream()
                .filter(other -> other.getKey() != broker)
                .map(other -> other.getValue().rollout());
        return Stream.concat(others, predecessors.values().stream())
                .anyMatch(report -> report.excuses(failure, untilOffset));
    }
}
