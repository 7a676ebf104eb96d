package io.muster.controller.rpc.admin;

import io.muster.controller.decide.DecisionContext;
import io.muster.controller.decide.balance.ContinueHandOvers.Request;
import io.muster.controller.decide.operation.OperationProgress;
import io.muster.controller.explain.DataProblems;
import io.muster.controller.explain.ReplicaShortage;
import io.muster.controller.explain.WaitingMoves;
import io.muster.controller.lease.BrokenLink;
import io.muster.controller.liveness.BrokerLiveness;
import io.muster.controller.liveness.LivenessSettings;
import io.muster.controller.observed.Observation;
import io.muster.controller.observed.ServiceHistory;
import io.muster.controller.placement.election.Dormancy;
import io.muster.controller.placement.election.DormantSlots;
import io.muster.controller.placement.rules.Candidacies;
import io.muster.controller.rpc.View;
import io.muster.controller.rpc.history.RecentChanges;
import io.muster.controller.runtime.ControllerRuntime;
import io.muster.log.v1.OperationRecord;
import io.muster.metadata.image.Applied;
import io.muster.metadata.image.Generation;
import io.muster.metadata.image.MetadataImage;
import io.muster.metadata.image.Operations;
import io.muster.metadata.image.PartitionState;
import io.muster.metadata.image.broker.Broker;
import io.muster.metadata.image.resource.Resource;
import io.muster.metadata.log.LogListener;
import io.muster.metadata.log.ReplicationStatus;
import io.muster.metadata.log.ReplicationStatus.VoterStatus;
import io.muster.rpc.v1.BrokenLinks;
import io.muster.rpc.v1.BrokerInfo;
import io.muster.rpc.v1.ClusterStatus;
import io.muster.rpc.v1.HistoryChange;
import io.muster.rpc.v1.PartitionTrouble;
import io.muster.rpc.v1.PartitionTrouble.Kind;
import io.muster.rpc.v1.ReadHistoryReply;
import io.muster.rpc.v1.ReadHistoryRequest;
import io.muster.rpc.v1.ResourceSpread;
import java.util.Arrays;
import java.util.EnumMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;
import java.util.concurrent.TimeUnit;
import java.util.function.LongSupplier;
import java.util.stream.IntStream;
import java.util.stream.Stream;

/**
 * The cluster at a glance. It listens to the log on every voter, so a new controller knows the recent past and since when something is
 * wrong. Thread-safe.
 */
public final class StatusSummary implements LogListener {
    private static final int RESOURCES_SHOWN = 20;
    private static final int PARTITIONS_SAMPLED = 100;

    private final ControllerRuntime controller;
    private final LongSupplier nanoClock;
    private final BrokerWeights weights = new BrokerWeights();
    private final Map<Kind, Long> sinceMs = new EnumMap<>(Kind.class);
    private final RecentUncleanElections uncleanElections = new RecentUncleanElections();
    private final DormantSlots dormant = new DormantSlots(MetadataImage.EMPTY);
    private RecentChanges changes = new RecentChanges();
    private volatile long controllerSinceMs;

    /** @param nanoClock the clock that the controller was given */
    public StatusSummary(ControllerRuntime controller, LongSupplier nanoClock) {
        this.controller = controller;
        this.nanoClock = nanoClock;
    }

    @Override
    public synchronized void onApplied(Applied applied, long term) {
        changes.add(applied);
        uncleanElections.add(applied);
        dormant.follow(applied);
        for (Kind kind : PartitionProblems.KINDS) {
            if (PartitionProblems.count(dormant, kind) == 0) {
                sinceMs.remove(kind);
            } else {
                sinceMs.putIfAbsent(kind, applied.after().timestampMs());
            }
        }
    }

    @Override
    public synchronized void onImageReplaced(MetadataImage image) {
        changes = new RecentChanges();
        sinceMs.clear();
    }

    @Override
    public void onLeading(long epoch, MetadataImage image) {
        controllerSinceMs = controller.observe(image).nowMs();
    }

    synchronized ReadHistoryReply recentHistory(ReadHistoryRequest request, MetadataImage image) {
        return changes.read(request, image.nextOffset());
    }

    synchronized Optional<HistoryChange> recentGrant(PartitionState state) {
        return changes.grantOf(state);
    }

    /** The reply to {@code DescribeStatus}. */
    public ClusterStatus describe(MetadataImage image) {
        Observation observation = controller.observe(image);
        DecisionContext context = controller.context(observation);
        LivenessSettings liveness = controller.settings().liveness();
        ClusterStatus.Builder status = ClusterStatus.newBuilder()
                .setNowMs(observation.nowMs())
                .setObserved(observation.sets().counts())
                .addAllRefusedBrokers(controller.observed().refusedBrokers(nanoClock.getAsLong()))
                .setControllerSinceMs(controllerSinceMs)
                .setFencingHold(controller.liveness().failures().hold().description())
                .setReplicaShortage(ReplicaShortage.describe(image, context))
                .setMissingFiles(DataProblems.missingFiles(image))
                .setLeadersWithoutApplication(DataProblems.leadersWithoutApplication(image))
                .setWaitingHandOvers(WaitingMoves.describeHandOvers(observation))
                .setForgottenCopies(DataProblems.forgottenCopies(image))
                .putAllWeights(weights.of(image, nanoClock.getAsLong()))
                .setCommitWaitMs(TimeUnit.NANOSECONDS.toMillis(controller.commitWaitNs(nanoClock.getAsLong())))
                .setLeaseMs(liveness.leaseMs())
                .setSessionTimeoutMs(TimeUnit.NANOSECONDS.toMillis(liveness.sessionTimeoutNs()));
        controller.quota().warning(image).ifPresent(status::setMetadataQuotaWarning);
        controller.quota().checkpointsFull(image).ifPresent(status::setCheckpointsFull);
        controller.quota().checkpointsNearlyFull(image).ifPresent(status::setCheckpointsNearlyFull);
        observation.jobs().firstFailing().ifPresent(status::setFailingJob);
        observation.jobs().firstCutShort(status.getNowMs()).ifPresent(status::setCutShortJob);
        addNodes(observation, status);
        addLinks(status);
        addResources(observation, status);
        addMoves(image, context, status);
        addWaitingMoves(image, status);
        addTroubles(observation, status);
        addObservedTroubles(observation, status);
        return status.build();
    }

    private void addNodes(Observation observation, ClusterStatus.Builder status) {
        MetadataImage image = observation.image();
        ReplicationStatus replication = controller.log().replication();
        List<Integer> stalled = controller.stalledVoters(nanoClock.getAsLong());
        Set<Integer> voters = new HashSet<>();
        for (VoterStatus voter : replication.voters()) {
            voters.add(voter.nodeId());
            if (!voter.isRunning()) {
                status.addSilentVoters(voter.nodeId());
            } else if (stalled.contains(voter.nodeId())) {
                status.addStalledVoters(voter.nodeId());
            }
        }
        status.setQuorum(View.quorum(image, replication, stalled));
        for (Broker broker : image.brokers()) {
            BrokerLiveness life = controller.liveness().view(broker.id(), nanoClock.getAsLong());
            status.addBrokers(View.broker(observation, broker, life, voters).toBuilder()
                    .clearTags()
                    .clearEndpoints()
                    .clearOrderedTraits()
                    .clearIncarnation()
                    .clearDirectoryId());
        }
    }

    private void addLinks(ClusterStatus.Builder status) {
        long nowNs = nanoClock.getAsLong();
        Map<Integer, BrokenLinks.Builder> byVoter = new TreeMap<>();
        for (BrokenLink link : controller.liveness().brokenLinks(nowNs)) {
            byVoter.computeIfAbsent(
                            link.voter(), voter -> BrokenLinks.newBuilder().setVoter(voter))
                    .addBrokers(link.broker());
        }
        byVoter.values().forEach(status::addBrokenLinks);
        status.addAllVotersWithoutReport(controller.runningVotersWithoutReport(nowNs));
    }

    private static void addResources(Observation observation, ClusterStatus.Builder status) {
        MetadataImage image = observation.image();
        status.setPartitions((int) image.partitionCount()).setResourceCount(image.resourceCount());
        List<Resource> paused = image.resourceIndex().paused().stream()
                .filter(resource -> !resource.isShrinking())
                .toList();
        paused.stream()
                .filter(resource -> resource.isDurable() && isUnledSinceRestore(image, resource))
                .limit(RESOURCES_SHOWN)
                .forEach(resource -> status.addPausedDurableResources(resource.name()));
        paused.stream()
                .filter(resource -> !resource.isDurable() && isUnledSinceRestore(image, resource))
                .limit(RESOURCES_SHOWN)
                .forEach(resource -> status.addPausedCheckpointResources(resource.name()));
        paused.stream()
                .filter(resource -> !isUnledSinceRestore(image, resource))
                .limit(RESOURCES_SHOWN)
                .forEach(resource -> status.addPausedResources(resource.name()));
        List<PartitionState> dormant = Dormancy.partitions(image);
        int deleted = image.resourceIndex().paused().stream()
                .filter(Resource::isShrinking)
                .mapToInt(image.sets()::leaderlessIn)
                .sum();
        status.setPausedPartitions(image.pausedLeaderlessCount() - deleted).setDormantPartitions(dormant.size());
        dormant.stream()
                .limit(RESOURCES_SHOWN)
                .forEach(state -> status.addDormantResources(state.resource().name()));
        Stream.concat(dormant.stream(), Candidacies.slots(image).distinct().mapToObj(image::partitionAt))
                .flatMapToInt(state -> IntStream.of(state.replicas()))
                .forEach(id -> status.putFixedReplicas(id, status.getFixedReplicasOrDefault(id, 0) + 1));
        int[] brokers =
                status.getBrokersList().stream().mapToInt(BrokerInfo::getId).toArray();
        for (Resource resource : image.resourceIndex().largest(RESOURCES_SHOWN)) {
            ResourceSpread.Builder spread = status.addResourcesBuilder()
                    .setName(resource.name())
                    .setPartitions(resource.partitions())
                    .setPaused(resource.isPaused() && !resource.isShrinking())
                    .setObserved(observation.sets().counts(resource));
            for (int replicas : replicasByBroker(image, resource, brokers)) {
                spread.addReplicas(replicas);
            }
        }
    }

    /** Tells the pause of a restore or a recovery from an operator's. A resume affects all partitions, so the first few are enough. */
    private static boolean isUnledSinceRestore(MetadataImage image, Resource resource) {
        return resource.partitions() > 0
                && IntStream.range(0, Math.min(resource.partitions(), PARTITIONS_SAMPLED))
                        .mapToLong(p -> image.partitionAt(resource.slotOf(p)).leaderEpoch())
                        .allMatch(epoch -> Generation.isUnconfirmed(resource.id(), epoch, image.nextOffset()));
    }

    /** @param brokers all broker ids, ascending */
    private static int[] replicasByBroker(MetadataImage image, Resource resource, int[] brokers) {
        int[] replicas = new int[brokers.length];
        if (resource.partitions() > brokers.length) {
            Arrays.setAll(replicas, i -> image.work(brokers[i]).replicasIn(resource));
            return replicas;
        }
        for (int partition = 0; partition < resource.partitions(); partition++) {
            for (int broker : image.partitionAt(resource.slotOf(partition)).replicas()) {
                int index = Arrays.binarySearch(brokers, broker);
                if (index >= 0) {
                    replicas[index]++;
                }
            }
        }
        return replicas;
    }

    private static void addMoves(MetadataImage image, DecisionContext context, ClusterStatus.Builder status) {
        status.setBalancePausedMs(Math.max(0, image.balancePausedUntilMs() - context.clockMs()));
        for (OperationRecord operation : image.operations().all()) {
            if (Operations.isOpen(operation)) {
                status.addOperations(OperationProgress.of(image, operation, context));
            }
        }
    }

    private void addWaitingMoves(MetadataImage image, ClusterStatus.Builder status) {
        List<Request> waiting = controller.observed().ownerRequests().longWaiting(nanoClock.getAsLong());
        status.setWaitingMoves(WaitingMoves.describe(image, waiting)).setMovesAwaitingOwner((int) waiting.stream()
                .filter(request ->
                        request.current(image).filter(PartitionState::isMoving).isPresent())
                .count());
    }

    private void addTroubles(Observation observation, ClusterStatus.Builder status) {
        MetadataImage image = observation.image();
        Map<Kind, Long> since;
        synchronized (this) { // briefly: the log's thread waits for this lock
            changes.describe(status);
            status.setUncleanElections(uncleanElections.describe(observation.nowMs()));
            since = Map.copyOf(sinceMs);
        }

        DormantSlots ofImage = new DormantSlots(image);
        for (Kind kind : PartitionProblems.KINDS) {
            int count = PartitionProblems.count(ofImage, kind);
            PartitionTrouble.Builder trouble =
                    status.addTroublesBuilder().setKind(kind).setCount(count);
            if (trouble.getCount() > 0) {
                trouble.setSinceMs(since.getOrDefault(kind, image.timestampMs()))
                        .addAllExamples(PartitionProblems.examples(observation, kind));
            }
        }
    }

    private void addObservedTroubles(Observation observation, ClusterStatus.Builder status) {
        for (ServiceHistory.Trouble trouble : controller.observed().troubles(observation)) {
            if (trouble.kind() != Kind.UNDER_REPLICATED) {
                status.addObservedTroubles(PartitionProblems.describe(observation, trouble));
            } else if (observation.image().resourcesAt(trouble.slots()).stream().anyMatch(Resource::isDurable)) {
                // A missing stateless standby risks no data; NOT_READY reports it if it lasts.
                // The list stays in the order of the kinds.
                status.addTroubles(
                        PartitionProblems.KINDS.indexOf(Kind.BELOW_MIN_READY),
                        PartitionProblems.describe(observation, trouble));
            }
        }
    }
}
