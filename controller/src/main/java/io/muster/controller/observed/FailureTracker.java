package io.muster.controller.observed;

import io.muster.controller.placement.rules.BrokerIndex;
import io.muster.controller.placement.rules.RecentFailures;
import io.muster.controller.placement.rules.ReplacementDelay;
import io.muster.controller.placement.rules.ReplicaId;
import io.muster.metadata.image.ImageDelta;
import io.muster.metadata.image.MetadataImage;
import io.muster.metadata.image.PartitionState;
import io.muster.metadata.image.broker.Broker;
import io.muster.rpc.v1.LeadReport;
import io.muster.rpc.v1.NeverServed;
import io.muster.rpc.v1.PartitionRefs;
import io.muster.rpc.v1.ReplicaStatus.State;
import java.util.List;
import java.util.Map;
import java.util.Queue;
import java.util.Set;
import java.util.TreeMap;
import java.util.concurrent.LinkedBlockingQueue;
import java.util.concurrent.TimeUnit;
import java.util.function.Supplier;
import java.util.stream.Stream;

/**
 * Derives {@link RecentFailures} from the reports of one term. {@link #current} is thread-safe, and {@link #report} only queues, so a heartbeat
 * never waits for the decision loop. The rest belongs to the loop's thread.
 *
 * <p>The results only choose among safe changes, so losing them in a failover costs time but no data.
 */
public final class FailureTracker {
    /** Further reports are dropped while the loop is busy; brokers repeat them. */
    private static final int QUEUED_MAX = 2_000;

    /** A hand-over whose callbacks take longer counts as busy, like one with a long action. */
    private static final long SLOW_CALLBACKS_MS = 3_000;

    private static final LeadReport NOT_READY =
            LeadReport.newBuilder().setReason("its replica is not ready").build();

    private record Report(int broker, List<LeadReport> failed, List<PartitionRefs> unready, boolean succeededLate) {}

    private final Queue<Report> inbox = new LinkedBlockingQueue<>(QUEUED_MAX);
    private final AvoidedBrokers avoided = new AvoidedBrokers();
    private final FailedLeads leads = new FailedLeads();
    private final StalledReplicas replicas = new StalledReplicas(avoided);
    private final BusyPartitions busy = new BusyPartitions();
    private final FirstLeadRetries retries = new FirstLeadRetries();
    private List<PartitionState> slowHandOvers = List.of();
    private volatile RecentFailures current;

    /** @param awaitingOwner see {@link RecentFailures#awaitingOwner} */
    FailureTracker(Set<Integer> awaitingOwner) {
        this.current =
                new RecentFailures(0, Map.of(), Map.of(), leads.view(), Map.of(), Set.of(), awaitingOwner, Map.of());
    }

    public RecentFailures current() {
        return current;
    }

    /** Queues the failures in a heartbeat. Call it before submitting the commands for them. */
    public void report(int broker, List<LeadReport> failed, List<PartitionRefs> unready, boolean succeededLate) {
        if (!failed.isEmpty() || !unready.isEmpty() || succeededLate) {
            inbox.offer(new Report(broker, failed, unready, succeededLate));
        }
    }

    /** The broker's partitions with a long guarded action; the next sample uses them. Any thread may call this. */
    public void reportBusy(int broker, List<PartitionRefs> partitions, List<Long> agesMs) {
        busy.report(broker, partitions, agesMs);
    }

    /** See {@link Observation#oldestActionMs}. Any thread may call this. */
    long oldestActionMs(PartitionState partition) {
        return busy.ageMs(partition);
    }

    /** Any thread may call this, after the report is published. */
    void reportNeverServed(int broker, List<NeverServed> resources) {
        retries.report(broker, resources);
    }

    /** Records the queued reports. Call it before each decision. */
    public void absorb(MetadataImage image, long nowNs) {
        if (inbox.isEmpty()) {
            return;
        }
        for (Report next = inbox.poll(); next != null; next = inbox.poll()) {
            Report report = next;
            image.broker(report.broker()).ifPresent(broker -> absorb(image, broker, report, nowNs));
        }
        publish(image, current.stalls(), pendingRetries(image), false, nowNs);
    }

    /** Until the next sample, balance would repeat a retry that has just failed. */
    private Map<Integer, Integer> pendingRetries(MetadataImage image) {
        Map<Integer, Integer> pending = new TreeMap<>(current.retries());
        pending.entrySet().removeIf(retry -> {
            PartitionState state = image.isUsed(retry.getKey()) ? image.partitionAt(retry.getKey()) : null;
            return state == null || (state.leader() == retry.getValue() && current.hasLastLeaderFailed(state));
        });
        return pending;
    }

    private void absorb(MetadataImage image, Broker broker, Report report, long nowNs) {
        for (LeadReport failed : report.failed()) {
            image.partition(failed.getResourceId(), failed.getPartition())
                    .filter(partition ->
                            partition.leader() == broker.id() && partition.leaderEpoch() == failed.getLeaderEpoch())
                    .ifPresent(partition -> leadFailed(partition, broker, failed, nowNs));
        }
        for (PartitionRefs refs : report.unready()) {
            for (int number : refs.getPartitionsList()) {
                image.partition(refs.getResourceId(), number).ifPresent(partition -> {
                    if (partition.leader() == broker.id()) {
                        leadFailed(partition, broker, NOT_READY, nowNs);
                    } else if (partition.hasReplica(broker.id()) && !partition.isReady(broker.id())) {
                        replicas.reportFailing(partition, broker.id(), nowNs);
                    }
                });
            }
        }
        if (report.succeededLate()) {
            avoided.succeededLate(broker);
            leads.succeededLate(broker.id());
        }
    }

    /** Only a partition's first failure counts against the broker, so one that fails everywhere does not stop balancing. */
    private void leadFailed(PartitionState partition, Broker leader, LeadReport report, long nowNs) {
        if (leads.report(partition, leader, report, nowNs)) {
            avoided.avoid(leader, report.getTimedOut(), nowNs);
        }
    }

    /** Watches the moves that start, or that get another source or target. */
    public void follow(ImageDelta delta, Supplier<BrokerIndex> index, long nowNs) {
        BrokerIndex brokers = null;
        for (ImageDelta.PartitionChange change : delta.partitions()) {
            PartitionState after = change.after();
            if (after != null && after.addingMask() != 0 && !after.hasSameMove(change.before())) {
                brokers = brokers == null ? index.get() : brokers;
                replicas.watchTargets(after, brokers, nowNs);
            }
        }
    }

    /** True if a sample of this image would find nothing. */
    public boolean isIdle(MetadataImage image) {
        return image.sets().notReadyCount() == 0
                && image.sets().unsettledCount() == 0
                && inbox.isEmpty()
                && replicas.isEmpty()
                && busy.isEmpty()
                && retries.isEmpty()
                && current.retries().isEmpty()
                && current.busy().isEmpty()
                && current.stalls().isEmpty()
                && current.trust().isEmpty()
                && current.leads().isEmpty();
    }

    /**
     * Judges the progress of replicas, and forgets old failures.
     *
     * @param brokers with their absences and the recent failures
     * @param longestAvoidanceMs the cap on the time for which a broker is avoided
     */
    public void sample(
            Observation observation, BrokerIndex brokers, ReplacementDelay delay, long longestAvoidanceMs, long nowNs) {
        avoided.limitTo(TimeUnit.MILLISECONDS.toNanos(longestAvoidanceMs));
        absorb(observation.image(), nowNs);
        boolean isPruned = leads.prune(
                observation, avoided.firstPeriodNs(), TimeUnit.MILLISECONDS.toNanos(longestAvoidanceMs), nowNs);
        Map<ReplicaId, RecentFailures.Stall> stalls = replicas.sample(observation, brokers, delay, nowNs);
        avoided.updateTrials(id -> replicas.hasUnprovenCopy(id) || hasUnprovenLeader(observation, id), nowNs);
        slowHandOvers = observation.waitingHandOvers(SLOW_CALLBACKS_MS);
        publish(observation.image(), stalls, retries.choose(observation, brokers, stalls), isPruned, nowNs);
    }

    /** True if the broker neither serves a partition that it was granted, nor has reported that it cannot. */
    private boolean hasUnprovenLeader(Observation observation, int broker) {
        MetadataImage image = observation.image();
        return Stream.of(State.STARTING, State.STUCK, State.FAILING)
                .flatMapToInt(state -> observation.slots(observation.broker(broker), state).stream())
                .mapToObj(image::partitionAt)
                .anyMatch(partition -> partition.leader() == broker && !current.hasLastLeaderFailed(partition));
    }

    private void publish(
            MetadataImage image,
            Map<ReplicaId, RecentFailures.Stall> stalls,
            Map<Integer, Integer> retried,
            boolean isPruned,
            long nowNs) {
        RecentFailures last = current;
        Map<Integer, RecentFailures.Trust> trust = avoided.trust(image, nowNs);
        Set<Integer> busySlots = busy.slots(image);
        slowHandOvers.forEach(partition -> busySlots.add(partition.slot()));
        if (isPruned
                || !trust.equals(last.trust())
                || !stalls.equals(last.stalls())
                || !retried.equals(last.retries())
                || !busySlots.equals(last.busy())) {
            current = new RecentFailures(
                    last.version() + 1,
                    stalls,
                    trust,
                    last.leads(),
                    replicas.triedTargets(),
                    busySlots,
                    last.awaitingOwner(),
                    retried);
        }
    }
}
