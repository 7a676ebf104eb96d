package io.muster.controller.duties;

import io.muster.config.Settings;
import io.muster.controller.decide.Command;
import io.muster.controller.decide.CopyReports;
import io.muster.controller.decide.Decider;
import io.muster.controller.decide.balance.ContinueHandOvers;
import io.muster.controller.decide.handover.ChangeReadySets;
import io.muster.controller.decide.handover.ReportReady;
import io.muster.controller.decide.handover.ReportReleased;
import io.muster.controller.decide.membership.Flapping;
import io.muster.controller.decide.operation.AdvanceOperations;
import io.muster.controller.decide.operation.StartOperation;
import io.muster.controller.decide.resource.CreateResource;
import io.muster.controller.decide.suspicion.Parking;
import io.muster.controller.decide.suspicion.ReportLeads;
import io.muster.controller.liveness.BrokerLiveness;
import io.muster.controller.observed.BrokerReport;
import io.muster.controller.observed.DepartedBrokers;
import io.muster.controller.observed.ObservedStatus;
import io.muster.controller.observed.OwnerRequests;
import io.muster.controller.placement.AllocationLimits;
import io.muster.controller.placement.rules.RecentFailures;
import io.muster.controller.placement.rules.ReplacementDelay;
import io.muster.controller.placement.rules.ReplicaId;
import io.muster.log.v1.FailurePolicy;
import io.muster.log.v1.OperationKind;
import io.muster.log.v1.StateKind;
import io.muster.metadata.image.Applied;
import io.muster.metadata.image.ImageDelta;
import io.muster.metadata.image.PartitionState;
import io.muster.metadata.image.broker.Broker;
import io.muster.rpc.v1.AddressState;
import io.muster.rpc.v1.AdmittedReplica;
import io.muster.rpc.v1.CreateResourceRequest;
import io.muster.rpc.v1.EvictedReplica;
import io.muster.rpc.v1.FollowerLag;
import io.muster.rpc.v1.Heartbeat;
import io.muster.rpc.v1.PartitionRefs;
import io.muster.rpc.v1.ReadyChange;
import io.muster.rpc.v1.ReplicaStatus.State;
import io.muster.rpc.v1.ReplicaUpdate;
import io.muster.rpc.v1.StartOperationRequest;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.OptionalLong;
import java.util.Set;
import java.util.function.BiFunction;
import java.util.function.BiPredicate;
import java.util.function.Predicate;
import java.util.function.ToIntBiFunction;
import org.jspecify.annotations.Nullable;

/** The real decisions and setback tracking, in steps of one second, with brokers whose copies and leads a test controls. */
final class HealingCluster {
    static final int NEVER = Integer.MAX_VALUE;
    final Decider decider;
    final Set<Integer> failingPrepare = new HashSet<>();
    final Set<Integer> failingLead = new HashSet<>();
    final List<Integer> leaders = new ArrayList<>();
    ToIntBiFunction<Integer, Integer> copySeconds = (broker, partition) -> 1;
    /** Copies report their progress for this many seconds. */
    int progressSeconds;

    /** Reported progress changes once in this many seconds. */
    int progressStepSeconds = 1;

    BiPredicate<Integer, PartitionState> hangsInPrepare = (broker, state) -> false;
    BiPredicate<Integer, PartitionState> throwsInPrepare = (broker, state) -> failingPrepare.contains(broker);

    /** By broker and seconds since its {@code prepare} returned: a follower's lag, or null once it has caught up. */
    BiFunction<Integer, Integer, FollowerLag.@Nullable Builder> lag = (broker, seconds) -> null;

    final Set<Integer> hungLead = new HashSet<>();
    int leadDeadlineSeconds;
    int leadSeconds;
    int prepareTimeoutSeconds = 300;
    int movesMax = 100;
    long delayMs = 5_000;
    int copiesStarted;
    int copiesDiscarded;

    private final Map<ReplicaId, Integer> copied = new HashMap<>();
    private final Map<Long, Long> grantedMs = new HashMap<>();
    private ObservedStatus observed;
    private StallDuty duty;

    HealingCluster(int brokers, int partitions, int replicas, StateKind kind) {
        this(Decider.cluster(brokers), partitions, replicas, kind);
    }

    HealingCluster(Decider decider, int partitions, int replicas, StateKind kind) {
        this(decider, partitions, replicas, kind, FailurePolicy.newBuilder());
    }

    static HealingCluster replicated(int brokers, int partitions, int minReady) {
        return new HealingCluster(
                Decider.cluster(brokers),
                partitions,
                3,
                StateKind.STATE_DURABLE,
                FailurePolicy.newBuilder().setReplicated(true).setMinReady(minReady));
    }

    private HealingCluster(
            Decider decider, int partitions, int replicas, StateKind kind, FailurePolicy.Builder failures) {
        this.decider = decider;
        decider.run(new CreateResource(CreateResourceRequest.newBuilder()
                .setName("orders")
                .setPartitions(partitions)
                .setReplicas(replicas)
                .setStateKind(kind)
                .setFailures(failures)
                .build()));
        decider.settle();
        leaders.add(first().leader());
        failOver();
        decider.onApplied(this::follow);
    }

    void failOver() {
        observed = ObservedStatus.begin(
                (id, nowNs) -> new BrokerLiveness(
                        0, 2_000, true, true, AddressState.ADDRESS_STATE_UNSPECIFIED, false, "", OptionalLong.empty()),
                () -> 2_000_000_000L,
                () -> {},
                new DepartedBrokers((image, broker) -> false),
                decider.image(),
                nowNs());
        duty = new StallDuty(observed, this::settings, nowNs());
    }

    private DutySettings settings() {
        return new DutySettings(
                3_000,
                0,
                1_000,
                new AllocationLimits(movesMax, NEVER, new ReplacementDelay(delayMs)),
                5_000,
                Flapping.of(Settings.DEFAULTS),
                Parking.DEFAULTS);
    }

    private long nowNs() {
        return decider.wallMs() * 1_000_000;
    }

    RecentFailures recentFailures() {
        return observed.recentFailures().current();
    }

    PartitionState first() {
        return decider.partition("orders", 0);
    }

    long count(Predicate<PartitionState> wanted) {
        return decider.partitions().stream().filter(wanted).count();
    }

    void kill(int id) {
        decider.kill(id);
    }

    void start(int id) {
        decider.join(Decider.record(id, "", 100, "at-" + decider.image().nextOffset()));
    }

    void drain(int id) {
        decider.run(new StartOperation(StartOperationRequest.newBuilder()
                .setKind(OperationKind.DRAIN)
                .addBrokers(id)
                .build()));
    }

    void colocate() {
        decider.run(new CreateResource(CreateResourceRequest.newBuilder()
                .setName("index")
                .setPartitions(first().resource().partitions())
                .setReplicas(first().resource().replicationFactor())
                .setStateKind(first().resource().stateKind())
                .setColocateWith("orders")
                .build()));
        run(3);
    }

    void evict(int id) {
        change(
                first(),
                ReadyChange.newBuilder()
                        .addEvicted(EvictedReplica.newBuilder().setBrokerId(id).setReason("it lags")));
    }

    private void change(PartitionState state, ReadyChange.Builder change) {
        change.setResourceId(state.resource().id())
                .setPartition(state.partition())
                .setLeaderEpoch(state.leaderEpoch())
                .setVersion(decider.image().partitionAt(state.slot()).version());
        decide(new ChangeReadySets(state.leader(), decider.epoch(state.leader()), List.of(change.build())));
    }

    private void follow(Applied applied) {
        duty.follow(applied, nowNs());
        for (ImageDelta.PartitionChange change : applied.delta().partitions()) {
            PartitionState before = change.before();
            PartitionState after = change.after();
            if (before == null || after == null) {
                continue;
            }
            copiesStarted += (int) Arrays.stream(after.replicas())
                    .filter(id -> !before.hasReplica(id))
                    .count();
            for (int id : before.brokersIn(before.addingMask())) {
                if (!after.hasReplica(id)) {
                    copied.remove(new ReplicaId(after.slot(), id));
                    copiesDiscarded++;
                }
            }
            if (after.leaderEpoch() != before.leaderEpoch()) {
                leaders.add(after.leader());
            }
        }
    }

    void run(int seconds) {
        for (int i = 0; i < seconds; i++) {
            decider.advance(1_000);
            for (Broker broker : decider.image().brokers()) {
                if (broker.isUnfenced()) {
                    heartbeat(broker);
                }
            }
            duty.run(decider.image(), nowNs(), decider.wallMs());
            decider.limits(movesMax, Integer.MAX_VALUE);
            decide(new AdvanceOperations());
            decide(settings().balance());
            agreeToHandOvers();
        }
    }

    private void agreeToHandOvers() {
        OwnerRequests requests = observed.ownerRequests();
        List<ContinueHandOvers.Request> open = requests.review(nowNs());
        open.forEach(request -> requests.agreed(request.owner(), List.of(request.id()), List.of(), nowNs()));
        if (!open.isEmpty()) {
            requests.end(decide(new ContinueHandOvers(open)));
        }
    }

    void succeedLate(int id) {
        observed.recentFailures().report(id, List.of(), List.of(), true);
        run(1);
    }

    boolean isStarting(PartitionState state) {
        return ledSeconds(state) < leadSeconds || hungLead.contains(state.leader());
    }

    private long ledSeconds(PartitionState state) {
        return (decider.wallMs() - grantedMs.computeIfAbsent(state.leaderEpoch(), epoch -> decider.wallMs())) / 1_000;
    }

    private void heartbeat(Broker broker) {
        int id = broker.id();
        Heartbeat.Builder beat = Heartbeat.newBuilder();
        beat.getStatusBuilder().setOffset(decider.image().nextOffset());
        beat.getStatusBuilder().getPaceBuilder().setPrepareTimeoutMs(prepareTimeoutSeconds * 1_000L);
        decider.partitions().stream().filter(state -> state.concerns(id)).forEach(state -> work(id, state, beat));
        observed.publish(id, BrokerReport.empty(broker.epoch(), nowNs()).with(beat.build(), nowNs()));
        observed.recentFailures().report(id, beat.getFailedLeadsList(), beat.getBecameUnreadyList(), false);
        decide(new ReportReady(id, broker.epoch(), beat.getBecameReadyList(), beat.getBecameUnreadyList()));
        decide(new ReportLeads(id, broker.epoch(), beat.getFailedLeadsList(), List.of(), Parking.DEFAULTS));
        decide(new ReportReleased(id, broker.epoch(), beat.getReleasedList()));
    }

    private void work(int id, PartitionState state, Heartbeat.Builder beat) {
        long resource = state.resource().id();
        int number = state.partition();
        PartitionRefs refs = PartitionRefs.newBuilder()
                .setResourceId(resource)
                .addPartitions(number)
                .build();
        ReplicaUpdate.Builder update =
                ReplicaUpdate.newBuilder().setResourceId(resource).addPartitions(number);
        if (state.releasing() == id) {
            beat.addReleasedBuilder()
                    .setResourceId(resource)
                    .setPartition(number)
                    .setLeaderEpoch(state.leaderEpoch());
        } else if (throwsInPrepare.test(id, state)) {
            beat.addBecameUnready(refs).getStatusBuilder().addReplicas(update.setState(State.FAILING));
        } else if (state.leader() == id && isStarting(state) && ledSeconds(state) < leadDeadlineSeconds) {
            beat.getStatusBuilder().addReplicas(update.setState(State.STARTING));
        } else if (state.leader() == id && (failingLead.contains(id) || isStarting(state))) {
            beat.addFailedLeadsBuilder()
                    .setResourceId(resource)
                    .setPartition(number)
                    .setLeaderEpoch(state.leaderEpoch())
                    .setReason("database is down")
                    .setTimedOut(isStarting(state))
                    .setTimeoutMs(leadDeadlineSeconds * 1_000L)
                    .setStalledMs(ledSeconds(state) * 1_000L);
            beat.getStatusBuilder().addReplicas(update.setState(State.FAILING));
        } else if (state.leader() == id && state.resource().isReplicated()) {
            Arrays.stream(state.brokersIn(~state.readyMask())).forEach(follower -> track(state, follower, beat));
        } else if (!state.isReady(id)) {
            ReplicaId replica = new ReplicaId(state.slot(), id);
            int done = copied.merge(replica, 1, Integer::sum);
            int total = hangsInPrepare.test(id, state) ? NEVER : copySeconds.applyAsInt(id, number);
            if (done < total) {
                beat.getStatusBuilder().addReplicas(update.setState(State.PREPARING));
                if (progressSeconds > 0) {
                    beat.addPreparingBuilder()
                            .setResourceId(resource)
                            .setPartition(number)
                            .setDone(Math.min(done - done % progressStepSeconds, progressSeconds))
                            .setTotal(total);
                }
            } else if (!state.resource().isReplicated()) {
                copied.remove(replica);
                beat.addBecameReady(refs);
            }
        }
    }

    private void track(PartitionState state, int follower, Heartbeat.Builder beat) {
        ReplicaId replica = new ReplicaId(state.slot(), follower);
        int seconds = copied.getOrDefault(replica, 0);
        int fetching = seconds - copySeconds.applyAsInt(follower, state.partition());
        FollowerLag.Builder behind =
                fetching < 0 ? FollowerLag.newBuilder().setStalledSeconds(seconds) : lag.apply(follower, fetching);
        if (behind != null) {
            beat.getStatusBuilder()
                    .addLags(behind.setResourceId(state.resource().id())
                            .setPartition(state.partition())
                            .setBrokerId(follower));
        } else {
            copied.remove(replica);
            change(
                    state,
                    ReadyChange.newBuilder()
                            .addAdmitted(AdmittedReplica.newBuilder()
                                    .setBrokerId(follower)
                                    .setBrokerEpoch(decider.epoch(follower))));
        }
    }

    private <R> R decide(Command<R> command) {
        observed.recentFailures().absorb(decider.image(), nowNs());
        decider.reports(observed.observe(decider.image(), nowNs(), decider.wallMs()), CopyReports.ASSUMED);
        return decider.run(command);
    }
}
