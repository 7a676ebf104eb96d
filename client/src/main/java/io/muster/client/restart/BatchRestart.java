package io.muster.client.restart;

import io.muster.client.restart.RestartReport.End;
import io.muster.client.status.BrokerHealth;
import io.muster.client.status.RolloutGates;
import io.muster.error.ErrorCode;
import io.muster.error.MusterException;
import io.muster.log.v1.OperationState;
import io.muster.rpc.v1.BrokerInfo;
import io.muster.rpc.v1.CanStopReply;
import io.muster.rpc.v1.NeverServed;
import io.muster.rpc.v1.OperationInfo;
import io.muster.rpc.v1.RolloutStatus;
import io.muster.rpc.v1.StartOperationRequest;
import io.muster.text.Lengths;
import io.muster.text.OneLine;
import java.time.Duration;
import java.util.ArrayList;
import java.util.BitSet;
import java.util.HashMap;
import java.util.HashSet;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.stream.Collectors;
import org.jspecify.annotations.Nullable;

/** Restarts the brokers of one batch. Used once, by one thread. */
final class BatchRestart {
    private static final long PAUSE_MS = 500;
    /** While leaderships return. One that is given up before a look has seen it served delays the restart until it returns again. */
    private static final long RETURN_PAUSE_MS = 100;

    private static final long PAUSE_MAX_MS = 5_000;
    /** Maintenance outlasts the wait for a broker by as long again, and at least by this: time to repair one that does not come back. */
    private static final Duration REPAIR_MIN = Duration.ofMinutes(1);
    /** Leaderships return in rounds, by default one a second. When none has returned for so long, the others will not. */
    private static final Duration RETURN_PAUSE_MAX = Duration.ofSeconds(10);
    /** How long it tries to tidy up after a failure. */
    private static final Duration TIDY_LIMIT = Duration.ofSeconds(15);

    private final PatientCalls cluster;
    private final BrokerRestarter restarter;
    private final RestartListener listener;
    private final Duration timeout;
    private final List<Integer> ids;
    /** The brokers as they were before the restart, in the order of the plan. */
    private final Map<Integer, BrokerInfo> before = new LinkedHashMap<>();

    /** These partitions do not stop the restart, which may be the operator's attempt to repair them. */
    private final Set<String> troubledBefore = new HashSet<>();
    /** The new processes that have a rollout gate. A new controller shows none until they have reported again. */
    private final Set<Integer> gated = new HashSet<>();

    private final Set<Integer> ledBefore = new HashSet<>();
    /** By resource, the partitions that a new process has served. One that is given up later is left to the gate. */
    private final Map<String, BitSet> served = new HashMap<>();
    /** The brokers that had no further partition to serve at one moment. */
    private final Set<Integer> serving = new HashSet<>();

    private @Nullable StartOperationRequest requested;
    private @Nullable OperationInfo maintenance;
    private End endIfFailed = End.NOT_STOPPED;

    BatchRestart(
            PatientCalls cluster,
            BrokerRestarter restarter,
            RestartListener listener,
            Duration timeout,
            List<BrokerInfo> brokers) {
        this.cluster = cluster;
        this.restarter = restarter;
        this.listener = listener;
        this.timeout = timeout;
        this.ids = brokers.stream().map(BrokerInfo::getId).toList();
        brokers.forEach(broker -> before.put(broker.getId(), broker));
    }

    /** What a step still waits for, a clause; empty if nothing. */
    private interface Look {
        String waitsFor() throws InterruptedException;
    }

    /** @throws MusterException if it cannot go on; {@link #endIfFailed} says how far it is, and {@link #tidyUp} is to be called */
    void run() throws InterruptedException {
        cluster.allow(timeout);
        await(RestartStep.WAIT_TO_STOP, this::whatForbidsStop);
        troubledBefore.addAll(cluster.unserved());
        for (int id : ids) {
            ReplicaCount replicas = cluster.replicas(id);
            troubledBefore.addAll(replicas.troubled());
            if (replicas.leadsAny()) {
                ledBefore.add(id);
            }
        }
        cluster.allow(timeout);
        Duration repair = timeout.compareTo(REPAIR_MIN) > 0 ? timeout : REPAIR_MIN;
        requested = PatientCalls.maintenance(ids, timeout.multipliedBy(3).plus(repair));
        long operation = begin(requested).getId();
        await(RestartStep.HAND_OVER, () -> leadershipsLeft(operation));
        cluster.allow(timeout);
        restartAll();
        endIfFailed = End.NOT_BACK;
        cluster.allow(timeout);
        await(RestartStep.WAIT_FOR_RETURN, this::whoIsNotBack);
        endMaintenance();
        try {
            awaitLeaderships();
        } catch (MusterException e) {
            // They return all the same. The next batch waits until the cluster answers.
        }
        cluster.allow(gated.isEmpty() ? timeout : timeout.plus(RolloutGates.WINDOW));
        poll(RestartStep.TAKE_BACK, this::whoIsNotProven);
        listener.onProgress(RestartStep.DONE, ids, "");
    }

    End endIfFailed() {
        return endIfFailed;
    }

    private void await(RestartStep step, Look look) throws InterruptedException {
        listener.onProgress(step, ids, "");
        poll(step, look);
    }

    private void poll(RestartStep step, Look look) throws InterruptedException {
        while (true) {
            long beganNs = System.nanoTime();
            String waitsFor = look.waitsFor();
            if (waitsFor.isEmpty()) {
                return;
            }
            listener.onProgress(step, ids, waitsFor);
            if (cluster.isLate()) {
                throw new MusterException(ErrorCode.TIMED_OUT, tooLate(waitsFor));
            }
            pause(beganNs, PAUSE_MS);
        }
    }

    private String tooLate(String waitsFor) {
        return endIfFailed == End.NOT_STOPPED
                ? (ids.size() == 1 ? "Broker " : "Brokers ")
                        + ids.stream().map(String::valueOf).collect(Collectors.joining(", "))
                        + " could not be stopped within " + Lengths.words(timeout) + ": " + waitsFor + "."
                : "After " + Lengths.words(timeout) + ", " + waitsFor + ".";
    }

    /** A look at very many partitions takes a while, and should not keep the controller busy. */
    private static void pause(long beganNs, long leastMs) throws InterruptedException {
        long tookMs = (System.nanoTime() - beganNs) / 1_000_000;
        Thread.sleep(Math.max(leastMs, Math.min(tookMs, PAUSE_MAX_MS)));
    }

    private String whatForbidsStop() throws InterruptedException {
        for (BrokerInfo broker : cluster.brokers(ids)) {
            before.put(broker.getId(), broker);
            if (!BrokerHealth.isUp(broker)) {
                return "broker " + broker.getId() + " is " + RestartPlan.stateOf(broker);
            }
        }
        CanStopReply reply = cluster.canStop(ids);
        if (reply.getCanStop()) {
            return "";
        }
        String first = reply.getReasonsCount() == 0 ? "it cannot be stopped now" : OneLine.of(reply.getReasons(0));
        return reply.getReasonCount() > 1 ? first + " (and " + (reply.getReasonCount() - 1) + " more)" : first;
    }

    /** A leadership that has left may still be on its way, so it asks again whether the brokers can stop. */
    private String leadershipsLeft(long id) throws InterruptedException {
        OperationInfo operation = cluster.operation(id);
        if (operation.getState() != OperationState.RUNNING) {
            throw new MusterException(
                    ErrorCode.FAILED_PRECONDITION,
                    "Maintenance " + operation.getId() + " is " + operation.getState()
                            + " before its brokers were restarted.");
        }
        int left = operation.getTotal() - operation.getDone() - operation.getStaying();
        return left > 0 ? left + " of " + operation.getTotal() + " leaderships have not moved" : whatForbidsStop();
    }

    private void restartAll() throws InterruptedException {
        endIfFailed = End.NOT_RESTARTED;
        for (BrokerInfo broker : before.values()) {
            listener.onProgress(RestartStep.RESTART, List.of(broker.getId()), "");
            try {
                restarter.restart(broker, cluster.left());
            } catch (InterruptedException e) {
                throw e;
            } catch (Exception e) {
                throw new MusterException(
                        ErrorCode.FAILED_PRECONDITION,
                        "Broker " + broker.getId() + " was not restarted: "
                                + OneLine.of(String.valueOf(e.getMessage())),
                        e);
            }
        }
    }

    private String whoIsNotBack() throws InterruptedException {
        for (BrokerInfo broker : cluster.brokers(ids)) {
            int id = broker.getId();
            if (!isNew(broker)) {
                return BrokerHealth.isUp(broker)
                        ? "broker " + id + " still runs its old process"
                        : "broker " + id + " has not restarted";
            }
            if (!BrokerHealth.isUp(broker)) {
                return "broker " + id + " is " + RestartPlan.stateOf(broker);
            }
            Optional<RolloutStatus> gate = RolloutGates.of(broker);
            gate.ifPresent(unused -> gated.add(id));
            ReplicaCount replicas = cluster.replicas(id, broker.getWorkload());
            // In maintenance, it gets no partition that another broker can lead, so these have failed elsewhere.
            troubledBefore.addAll(gate.isPresent() ? replicas.keptElsewhere() : List.of());
            if (replicas.unready() > 0) {
                return gate.filter(RolloutGates::hasFailed)
                        .map(failed -> RolloutGates.describe("broker " + id, failed))
                        .orElse("broker " + id + " is not ready for " + replicas.unready()
                                + " of its partitions, such as " + replicas.example());
            }
        }
        return "";
    }

    /** @throws MusterException if waiting is pointless, because a broker has failed a second attempt */
    private String whoIsNotProven() throws InterruptedException {
        String waitsFor = whoIsNotServing();
        for (BrokerInfo broker : gated.isEmpty() ? List.<BrokerInfo>of() : cluster.brokers(gated)) {
            int id = broker.getId();
            RolloutStatus gate = RolloutGates.of(broker).orElse(null);
            if (gate == null) {
                return "broker " + id + " is " + RestartPlan.stateOf(broker);
            }
            if (gate.getState() == RolloutStatus.State.FAILED_AGAIN) {
                throw new MusterException(
                        ErrorCode.FAILED_PRECONDITION, RolloutGates.describe("Broker " + id, gate) + ".");
            }
            if (RolloutGates.hasFailed(gate) || (waitsFor.isEmpty() && !RolloutGates.isOpen(gate))) {
                waitsFor = RolloutGates.describe("broker " + id, gate);
            }
        }
        return waitsFor;
    }

    private String whoIsNotServing() throws InterruptedException {
        for (int id : ids) {
            List<String> unserved = serving.contains(id)
                    ? List.of()
                    : replicasOfNew(id).notServed(served).stream()
                            .filter(name -> !troubledBefore.contains(name))
                            .toList();
            // Read second: a failed partition leaves the broker only after the broker has reported the failure.
            String failure = whatHasFailed(id);
            if (!unserved.isEmpty()) {
                return "broker " + id + " does not serve " + unserved.size()
                        + " of the partitions that it should lead, such as " + unserved.get(0);
            }
            if (!failure.isEmpty()) {
                return failure;
            }
            serving.add(id);
        }
        return "";
    }

    private ReplicaCount replicasOfNew(int id) throws InterruptedException {
        ReplicaCount replicas = cluster.replicas(id);
        replicas.addServedTo(served);
        return replicas;
    }

    /** @throws MusterException if waiting is pointless, because the broker has failed a second attempt */
    private String whatHasFailed(int id) throws InterruptedException {
        String waitsFor = "";
        for (BrokerInfo broker : cluster.brokers(List.of(id))) {
            for (NeverServed resource : broker.getObserved().getVitals().getNeverServedList()) {
                if (resource.getStage() == NeverServed.Stage.FAILED_AGAIN) {
                    throw new MusterException(
                            ErrorCode.FAILED_PRECONDITION,
                            BrokerHealth.describe("Broker " + id, resource)
                                    + ". Correct it or roll it back. If lead only has to wait, as for a lock, throw RetryLater.");
                }
                boolean wasTroubled = resource.getFailedEpochsMap().keySet().stream()
                        .allMatch(partition -> troubledBefore.contains(resource.getResource() + "/" + partition));
                if (BrokerHealth.isServedElsewhere(resource) || !wasTroubled) {
                    waitsFor = BrokerHealth.describe("broker " + id, resource);
                }
            }
        }
        return waitsFor;
    }

    private boolean isNew(BrokerInfo broker) {
        BrokerInfo old = before.get(broker.getId());
        return old == null || !old.getIncarnation().equals(broker.getIncarnation());
    }

    private OperationInfo begin(StartOperationRequest request) throws InterruptedException {
        OperationInfo begun = cluster.begin(request);
        maintenance = begun;
        return begun;
    }

    /** It may have begun though the reply did not come. The same request begins it only once. */
    private void findMaintenance(StartOperationRequest request) throws InterruptedException {
        try {
            begin(request);
        } catch (MusterException e) {
            if (!e.code().isRefusal()) {
                throw e;
            }
        }
    }

    private void endMaintenance() throws InterruptedException {
        if (maintenance != null) {
            cluster.cancel(maintenance.getId());
            maintenance = null;
        }
    }

    /**
     * If the next batch began earlier, leaderships that wait there for their return would move twice. A broker without standbys has no
     * partition that prefers it, and must still lead one to show that its version works.
     */
    private void awaitLeaderships() throws InterruptedException {
        listener.onProgress(RestartStep.TAKE_BACK, ids, "");
        long firstMoveEndNs = System.nanoTime() + timeout.toNanos();
        long reportNs = System.nanoTime();
        int least = Integer.MAX_VALUE;
        cluster.allow(RETURN_PAUSE_MAX);
        while (true) {
            long beganNs = System.nanoTime();
            int away = 0;
            boolean isPreparing = false;
            for (int id : ids) {
                ReplicaCount replicas = replicasOfNew(id);
                boolean isUntested = ledBefore.contains(id) && !replicas.leadsAny();
                away += whatHasFailed(id).isEmpty() ? Math.max(replicas.away(), isUntested ? 1 : 0) : 0;
                isPreparing |= replicas.awaitsFirstMove() && beganNs - firstMoveEndNs < 0;
            }
            if (away < least || isPreparing) {
                least = Math.min(least, away);
                cluster.allow(RETURN_PAUSE_MAX);
            }
            if (away == 0 || cluster.isLate()) {
                return;
            }
            if (beganNs - reportNs >= 0) {
                reportNs = beganNs + PAUSE_MS * 1_000_000;
                listener.onProgress(RestartStep.TAKE_BACK, ids, "leaderships still on other brokers: " + away);
            }
            pause(beganNs, RETURN_PAUSE_MS);
        }
    }

    /**
     * After a failure: ends the maintenance if all brokers work, because then it protects nothing. Otherwise it stays, so that the
     * replicas of a broker that is away are not replaced.
     *
     * @param earlier the brokers of the batches before
     */
    RestartReport tidyUp(End end, String reason, List<Integer> earlier) {
        List<Integer> restarted = new ArrayList<>(earlier);
        List<Integer> missing = new ArrayList<>();
        cluster.allow(TIDY_LIMIT);
        try {
            if (requested != null && maintenance == null && endIfFailed == End.NOT_STOPPED) {
                findMaintenance(requested);
            }
            for (BrokerInfo broker : cluster.brokers(ids)) {
                boolean works = BrokerHealth.isUp(broker);
                if (!works) {
                    missing.add(broker.getId());
                }
                if (!works || isNew(broker)) {
                    restarted.add(broker.getId());
                }
            }
            if (missing.isEmpty()) {
                endMaintenance();
            } else if (maintenance != null) {
                maintenance = cluster.operation(maintenance.getId());
            }
        } catch (MusterException | InterruptedException e) {
            // The cluster does not say how the brokers are. The maintenance ends by itself.
            restarted.removeAll(ids);
            missing.clear();
        }
        return new RestartReport(end, reason, restarted, missing, Optional.ofNullable(maintenance));
    }
}
