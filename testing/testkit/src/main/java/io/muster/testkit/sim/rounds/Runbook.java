package io.muster.testkit.sim.rounds;

import io.muster.agent.Partition;
import io.muster.controller.decide.handover.ElectLeader;
import io.muster.controller.decide.operation.FreeBrokerId;
import io.muster.controller.decide.resource.AlterResource;
import io.muster.controller.decide.suspicion.ReleasePartition;
import io.muster.log.v1.ResourceCopies;
import io.muster.log.v1.StateKind;
import io.muster.metadata.image.Generation;
import io.muster.metadata.image.MetadataImage;
import io.muster.metadata.image.PartitionState;
import io.muster.metadata.image.Suspect;
import io.muster.metadata.image.broker.Broker;
import io.muster.metadata.image.broker.RemovedBroker;
import io.muster.metadata.image.resource.Resource;
import io.muster.rpc.v1.AlterResourceRequest;
import io.muster.rpc.v1.ChangeOptions;
import io.muster.rpc.v1.ChangeReply;
import io.muster.rpc.v1.CreateResourceReply;
import io.muster.rpc.v1.ElectLeaderRequest;
import io.muster.rpc.v1.FreeBrokerIdRequest;
import io.muster.rpc.v1.ReleasePartitionRequest;
import io.muster.testkit.invariant.HandledWork;
import io.muster.testkit.sim.node.SimCluster;
import io.muster.testkit.sim.node.SimVoter;
import io.muster.testkit.sim.work.SimData;
import io.muster.testkit.sim.work.SimFiles;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.SplittableRandom;
import java.util.TreeMap;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import java.util.stream.StreamSupport;

/**
 * An operator who follows the runbooks in the situations that Muster leaves to people: a restore, a durable partition without a ready
 * replica, forgotten copies, and a broker that was removed. It skips their manual checks until Muster refuses to go on. Not thread-safe.
 */
public final class Runbook {
    private static final long EVERY_NS = 2_000_000_000L;
    private static final int UNCHECKED_RESUMES = 5;

    /** Forgotten copies stay for a few inspections, so that other requests meet them. */
    private static final int MOVES_AWAY_ONE_IN = 4;

    /** Leaves the broker time to restart before the cluster must have converged. */
    private static final int POSTPONED_MAX = 24;

    private final SimCluster cluster;
    private final SplittableRandom random;
    private final OperatorRequests requests;
    /** By resource id: how often it has tried to resume since the restore. */
    private final Map<Long, Integer> resumes = new HashMap<>();

    /** By broker id: the inspections in a row that have left its forgotten copies. */
    private final Map<Integer, Integer> postponed = new HashMap<>();

    private boolean started;
    private boolean stopped;
    private boolean mayRestartBrokers = true;

    Runbook(SimCluster cluster, SplittableRandom random, OperatorRequests requests) {
        this.cluster = cluster;
        this.random = random;
        this.requests = requests;
    }

    /** Inspects the cluster periodically from now on. */
    void start() {
        if (!started) {
            started = true;
            inspect();
        }
    }

    /** Ends the inspections for the rest of the run. */
    public void stop() {
        stopped = true;
    }

    /** A trial that counts lost leases needs the brokers to keep running. */
    public void mayRestartBrokers(boolean may) {
        mayRestartBrokers = may;
    }

    private void inspect() {
        if (stopped) {
            return;
        }
        cluster.queue().after(EVERY_NS, this::inspect);
        if (cluster.controller() == null || cluster.isReformatted()) {
            return;
        }
        MetadataImage image = cluster.invariants().image();
        for (Resource resource : image.resources()) {
            if (!awaitsConfirmation(image, resource)) {
                resumes.remove(resource.id());
            } else if (!cluster.isRehearsal() && resumes.merge(resource.id(), 1, Integer::sum) <= UNCHECKED_RESUMES) {
                resume(resource, false);
            } else if (resource.isReplicated() || (!cluster.isRehearsal() && random.nextInt(4) == 0)) {
                resume(resource, true);
            } else {
                confirm(image, resource);
            }
        }
        withoutReadyReplica(image).stream()
                .filter(state -> !resumesByItself(state))
                .forEach(state -> elect(image, state));
        postponed.keySet().retainAll(withForgottenCopies(image).map(Broker::id).toList());
        withForgottenCopies(image)
                .filter(broker -> mayRestartBrokers && getsAroundTo(broker))
                .forEach(this::moveAway);
        for (int id : cluster.nodeIds()) {
            if (image.broker(id).isEmpty()) {
                image.removedBroker(id).ifPresent(this::rebuild);
            }
        }
    }

    /** What still needs this operator; empty if nothing does. */
    Optional<String> pending() {
        MetadataImage image = cluster.invariants().image();
        for (Resource resource : image.resources()) {
            if (awaitsConfirmation(image, resource)) {
                return Optional.of("resource " + resource.name() + " is still paused after a restore");
            }
        }
        return withoutReadyReplica(image).stream()
                .findFirst()
                .map(state -> (resumesByItself(state)
                                ? "its files are back, and nobody leads "
                                : "no operator's election helps ")
                        + state)
                .or(() -> withForgottenCopies(image)
                        .findFirst()
                        .map(broker -> "broker " + broker.id() + " has forgotten copies"));
    }

    /** The operator looks for missing files before accepting a loss, and expects no election to be needed once they are back. */
    private boolean resumesByItself(PartitionState state) {
        Partition partition = SimData.name(state);
        SimFiles files = cluster.data().files();
        return Arrays.stream(state.replicas()).anyMatch(id -> files.isHidden(partition, id))
                || Arrays.stream(state.brokersIn(state.missingMask() & ~state.unflushedMask()))
                        .anyMatch(id -> files.hasData(partition, id)
                                && (state.resource().isReplicated() || files.isDeclared(partition, id)));
    }

    private static Stream<Broker> withForgottenCopies(MetadataImage image) {
        return StreamSupport.stream(image.brokers().spliterator(), false)
                .filter(broker -> broker.inventory().getForgottenCount() > 0);
    }

    private boolean getsAroundTo(Broker broker) {
        boolean isNow =
                random.nextInt(MOVES_AWAY_ONE_IN) == 0 || postponed.merge(broker.id(), 1, Integer::sum) > POSTPONED_MAX;
        if (isNow) {
            postponed.remove(broker.id());
        }
        return isNow;
    }

    private void moveAway(Broker broker) {
        if (Generation.lacksInventory(cluster.invariants().image(), broker)) {
            return;
        }
        int id = broker.id();
        cluster.killWithCopies(id);
        cluster.trace(() -> "the operator moves the forgotten copies of broker " + id + " away");
        for (ResourceCopies copies : broker.inventory().getForgottenList()) {
            copies.getPartitionsList()
                    .forEach(number -> cluster.data()
                            .files()
                            .erase(new Partition(copies.getResource(), copies.getResourceId(), number), id));
        }
        cluster.start(id);
    }

    /** True if the resource is paused since a restore or a recovery, or a partition still has no chosen copy. */
    static boolean awaitsConfirmation(MetadataImage image, Resource resource) {
        return isPausedSinceRestore(image, resource)
                || unconfirmed(image, resource).stream()
                        .anyMatch(state -> resource.isPaused() || !state.isReady(state.target()));
    }

    private static boolean isPausedSinceRestore(MetadataImage image, Resource resource) {
        return resource.isPaused()
                && IntStream.range(0, resource.partitions())
                        .mapToLong(p -> image.partitionAt(resource.slotOf(p)).leaderEpoch())
                        .allMatch(epoch -> Generation.isUnconfirmed(resource.id(), epoch, image.nextOffset()));
    }

    private static List<PartitionState> unconfirmed(MetadataImage image, Resource resource) {
        return IntStream.range(0, resource.partitions())
                .mapToObj(p -> image.partitionAt(resource.slotOf(p)))
                .filter(state -> Generation.isUnconfirmed(state, image.nextOffset()))
                .toList();
    }

    /** Names a broker for each partition that has no chosen copy, or a wrong one, and resumes the resource when none is left. */
    private void confirm(MetadataImage image, Resource resource) {
        Map<Integer, List<Integer>> byBroker = new TreeMap<>();
        for (PartitionState state : unconfirmed(image, resource)) {
            boolean canBeCorrected = state.readyCount() == 0
                    || !cluster.data().completeCopies(state).isEmpty();
            if (!state.isReady(state.target())
                    || (canBeCorrected && !cluster.data().isReadySetComplete(state))) {
                byBroker.computeIfAbsent(bestCopy(image, state), id -> new ArrayList<>())
                        .add(state.partition());
            }
        }
        byBroker.forEach((broker, partitions) -> elect(resource, partitions, broker));
        if (byBroker.isEmpty()) {
            resume(resource, false);
        }
    }

    private void resume(Resource resource, boolean acceptsLoss) {
        AlterResourceRequest request = AlterResourceRequest.newBuilder()
                .setName(resource.name())
                .setPaused(false)
                .setAcceptLoss(acceptsLoss)
                .setOptions(options())
                .build();
        requests.askOnce(
                AlterResource.of(request),
                request.getOptions(),
                CreateResourceReply.class,
                CreateResourceReply::getOffset);
    }

    static Stream<PartitionState> parked(MetadataImage image) {
        return StreamSupport.stream(image.suspects().spliterator(), false)
                .filter(Suspect::parked)
                .map(suspect -> image.partitionAt(suspect.slot()));
    }

    /** The cause of their failures is repaired. */
    void releaseParked() {
        requests.as(
                OperatorCommand.RELEASE,
                () -> parked(cluster.invariants().image()).forEach(state -> release(state, options())));
    }

    void release(PartitionState state, ChangeOptions.Builder options) {
        ReleasePartitionRequest request = ReleasePartitionRequest.newBuilder()
                .setResource(state.resource().name())
                .setPartition(state.partition())
                .setOptions(options)
                .build();
        requests.ask(new ReleasePartition(request), request.getOptions(), ChangeReply.class, ChangeReply::getOffset);
    }

    /** The durable partitions that may have had data and that only an unclean election gives a leader. */
    private static List<PartitionState> withoutReadyReplica(MetadataImage image) {
        List<PartitionState> found = new ArrayList<>();
        image.sets().leaderless().forEachRemaining((int slot) -> {
            PartitionState state = image.partitionAt(slot);
            if (state.resource().stateKind() == StateKind.STATE_DURABLE
                    && state.readyCount() == 0
                    && image.mayBeLed(state)
                    && (state.leaderEpoch() > 0 || Generation.isUnconfirmed(state, image.nextOffset()))) {
                found.add(state);
            }
        });
        return found;
    }

    /** A broker with a complete copy, a live one if possible; any replica that can run it if the data is lost, or else any such broker. */
    private int bestCopy(MetadataImage image, PartitionState state) {
        List<Integer> complete = cluster.data().completeCopies(state).stream()
                .filter(id -> HandledWork.handles(image, id, state))
                .toList();
        List<Integer> live = complete.stream()
                .filter(id -> image.broker(id).filter(Broker::isUnfenced).isPresent())
                .toList();
        List<Integer> choices = live.isEmpty() ? complete : live;
        if (choices.isEmpty()) {
            choices = handlers(image, state, IntStream.of(state.replicas()));
        }
        if (choices.isEmpty()) {
            choices = handlers(
                    image,
                    state,
                    cluster.liveBrokers().stream().mapToInt(id -> id).sorted());
        }
        return choices.isEmpty() ? state.replica(0) : choices.get(random.nextInt(choices.size()));
    }

    private static List<Integer> handlers(MetadataImage image, PartitionState state, IntStream ids) {
        return ids.filter(id -> HandledWork.handles(image, id, state)).boxed().toList();
    }

    /** For a replicated partition, the controller knows the best copy. */
    private void elect(MetadataImage image, PartitionState state) {
        SimVoter controller = cluster.controller();
        if (!state.resource().isReplicated()) {
            elect(state.resource(), List.of(state.partition()), bestCopy(image, state));
        } else if (controller != null) {
            ElectLeaderRequest request = ElectLeaderRequest.newBuilder()
                    .setResource(state.resource().name())
                    .setPartition(state.partition())
                    .setUnclean(true)
                    .setOptions(options())
                    .build();
            requests.askOnce(
                    controller.unit().election(request),
                    request.getOptions(),
                    ChangeReply.class,
                    ChangeReply::getOffset);
        }
    }

    private void elect(Resource resource, List<Integer> partitions, int to) {
        if (partitions.size() > 1 && cluster.shape().hasSmallPieces()) { // one request must fit into one piece
            partitions.forEach(partition -> elect(resource, List.of(partition), to));
            return;
        }
        ElectLeaderRequest.Builder election = ElectLeaderRequest.newBuilder()
                .setResource(resource.name())
                .setUnclean(true)
                .setTo(to)
                .setOptions(options());
        ElectLeaderRequest request = partitions.size() == 1
                ? election.setPartition(partitions.get(0)).build()
                : election.setPartition(-1).addAllPartitions(partitions).build();
        requests.askOnce(new ElectLeader(request), request.getOptions(), ChangeReply.class, ChangeReply::getOffset);
    }

    /** The machine of a removed broker joins again with an empty disk. */
    private void rebuild(RemovedBroker removed) {
        int id = removed.id();
        if (removed.directories().contains(cluster.node(id).machine().disk().id())) {
            cluster.replaceDisk(id);
        }
        if (removed.idIsFree()) {
            cluster.start(id);
        } else {
            FreeBrokerIdRequest request = FreeBrokerIdRequest.newBuilder()
                    .setId(id)
                    .setOptions(options())
                    .build();
            requests.askOnce(
                    new FreeBrokerId(request), request.getOptions(), ChangeReply.class, ChangeReply::getOffset);
        }
    }

    private ChangeOptions.Builder options() {
        return requests.options().setDryRun(false);
    }
}
