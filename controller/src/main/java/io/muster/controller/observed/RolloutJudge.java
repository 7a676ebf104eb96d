package io.muster.controller.observed;

import io.muster.client.status.RolloutGates;
import io.muster.controller.placement.rules.BrokerUse;
import io.muster.controller.placement.rules.Candidacies;
import io.muster.metadata.image.MetadataImage;
import io.muster.metadata.image.PartitionState;
import io.muster.metadata.image.broker.Broker;
import io.muster.rpc.v1.ControllerFailures;
import io.muster.rpc.v1.FailedPartition;
import io.muster.rpc.v1.LeaseRenewal;
import io.muster.rpc.v1.NeverServed;
import io.muster.rpc.v1.PartitionStatus.Service;
import io.muster.rpc.v1.RolloutEvidence;
import io.muster.rpc.v1.RolloutVerdict;
import io.muster.rpc.v1.RolloutVerdict.Start;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.ConcurrentHashMap;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * Tells a broker's readiness and its rollout gate what only the controller knows: whether the cluster kept running during its restart, and how its
 * failed and pending partitions fare in other processes. A partition counts as having worked unless one of them reported the same.
 *
 * <p>The judge keeps the last report of each replaced process. A failover loses them, except that of the controller's own broker, which the other
 * brokers carry to the next controller. Thread-safe.
 */
public final class RolloutJudge {
    private final long termOffset;
    private final Map<Integer, BrokerReport> reports;
    /** The last report of each broker's previous process, if that ran in this term or on the last controller's node. */
    private final Map<Integer, RolloutReport> predecessors = new ConcurrentHashMap<>();

    /** The last result of {@link #failuresOf}, which every renewal of every session asks for. */
    private volatile @Nullable Carried carried;

    private record Carried(RolloutEvidence evidence, ControllerFailures failures) {}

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
        Carried last = carried;
        if (last == null || last.evidence() != evidence || last.failures().getBrokerId() != broker) {
            last = new Carried(
                    evidence,
                    ControllerFailures.newBuilder()
                            .setBrokerId(broker)
                            .addAllFailures(evidence.getFailuresList())
                            .addAllPending(evidence.getPendingList())
                            .build());
            carried = last;
        }
        return last.failures();
    }

    /** Takes over what an earlier controller knew of its own broker. */
    public void inherit(ControllerFailures failures) {
        RolloutEvidence evidence = RolloutEvidence.newBuilder()
                .addAllFailures(failures.getFailuresList())
                .addAllPending(failures.getPendingList())
                .build();
        predecessors.computeIfAbsent(failures.getBrokerId(), unused -> RolloutReport.of(evidence, 0));
    }

    void forget(int broker) {
        predecessors.remove(broker);
    }

    /** The answers for readiness and for the gate, as fields of a renewal. */
    LeaseRenewal verdicts(Observation observation, int broker) {
        LeaseRenewal.Builder answer = LeaseRenewal.newBuilder();
        MetadataImage image = observation.image();
        image.broker(broker)
                .filter(registered -> observation.broker(broker).isHeard())
                .ifPresent(registered -> answer.setRollout(judge(observation, registered)));
        for (NeverServed failed : observation.neverServed(broker)) {
            long id = failed.getResourceId();
            Optional<PartitionState> served = failed.getFailedEpochsMap().entrySet().stream()
                    .flatMap(
                            epoch -> image
                                    .partition(id, epoch.getKey())
                                    .filter(state -> state.leaderEpoch() > epoch.getValue())
                                    .stream())
                    .filter(state -> isServedByAnother(observation, broker, state))
                    .findFirst();
            if (image.resource(id).isEmpty()
                    || served.filter(state -> isNeverRetried(image, state)).isPresent()) {
                answer.addDeletedResources(id);
            } else if (served.isPresent()) {
                answer.addServedElsewhere(id);
            }
        }
        return answer.build();
    }

    private static boolean isServedByAnother(Observation observation, int broker, PartitionState state) {
        return state.leader() != broker && observation.service(state) == Service.SERVED;
    }

    /** An election is not taken from its owner for a retry, so the broker could never clear the failure, and is told to forget it. */
    private static boolean isNeverRetried(MetadataImage image, PartitionState state) {
        return Candidacies.isElection(image, state.resource());
    }

    private RolloutVerdict judge(Observation observation, Broker broker) {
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
        boolean isServedElsewhere = isServedByAnother(observation, broker, state)
                && !observation.jobs().isFailing(state) // its new owner may not have run it yet
                && !observation.broker(state.leader()).report().rollout().lists(failure);
        return isServedElsewhere && isNeverRetried(image, state)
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
