package io.muster.testkit.sim.rounds;

import io.muster.controller.decide.balance.PauseBalance;
import io.muster.controller.decide.cluster.LiftHold;
import io.muster.controller.decide.handover.ElectLeader;
import io.muster.controller.decide.handover.MoveLeader;
import io.muster.controller.decide.handover.ReassignPartition;
import io.muster.controller.decide.membership.SetFence;
import io.muster.controller.decide.operation.ChangeOperation;
import io.muster.controller.decide.operation.SetCordon;
import io.muster.controller.decide.operation.SetTraits;
import io.muster.controller.decide.operation.StartOperation;
import io.muster.log.v1.BrokerTraitsRecord;
import io.muster.log.v1.OperationKind;
import io.muster.log.v1.OperationRecord;
import io.muster.log.v1.OperationState;
import io.muster.log.v1.SettingRecord;
import io.muster.metadata.image.MetadataImage;
import io.muster.metadata.image.PartitionState;
import io.muster.metadata.image.broker.Broker;
import io.muster.metadata.image.resource.Resource;
import io.muster.rpc.v1.ChangeOperationRequest;
import io.muster.rpc.v1.ChangeReply;
import io.muster.rpc.v1.ElectLeaderRequest;
import io.muster.rpc.v1.LiftFencingHoldRequest;
import io.muster.rpc.v1.MovePartitionRequest;
import io.muster.rpc.v1.OperationAction;
import io.muster.rpc.v1.OperationReply;
import io.muster.rpc.v1.PauseBalanceRequest;
import io.muster.rpc.v1.ReassignPartitionRequest;
import io.muster.rpc.v1.SetBrokerCordonRequest;
import io.muster.rpc.v1.SetBrokerFenceRequest;
import io.muster.rpc.v1.SetBrokerTraitsRequest;
import io.muster.rpc.v1.SettingChange;
import io.muster.rpc.v1.StartOperationRequest;
import io.muster.testkit.invariant.HandledWork;
import io.muster.testkit.sim.node.SimCluster;
import io.muster.testkit.sim.node.SimSettings;
import java.util.ArrayList;
import java.util.List;
import java.util.Set;
import java.util.SplittableRandom;
import java.util.TreeSet;

/**
 * A simulated operator who creates, deletes, moves and fences, repeats unanswered requests, and makes mistakes. Not
 * thread-safe.
 */
public final class Operator {
    private static final long MS = 1_000_000;
    private static final long USUAL_PAUSE_MS = 3000;
    private static final int LIFT_MS = 20_000;
    private static final int REVERT_ROUNDS = 8;
    private static final long REVERT_EVERY_NS = 5000 * MS;

    private final SimCluster cluster;
    private final SplittableRandom random;
    private final long everyMs;
    private final List<List<OperatorCommand>> commands;
    private boolean active;
    private long revertsUntilNs;
    private final OperatorRequests requests;
    private final ResourceOrders resources;
    private final ClusterOrders orders;
    private final LeavingBrokers leaving;
    private final Runbook runbook;

    /**
     * All brokers that the operator has ever fenced. If the reply to a fence was lost, it may be repeated in the next
     * round.
     */
    private final TreeSet<Integer> fencedByHand = new TreeSet<>();

    public Operator(SimCluster cluster, SplittableRandom random) {
        this(cluster, random, USUAL_PAUSE_MS, List.of());
    }

    /**
     * @param everyMs mean pause between requests
     * @param commands see {@link Mix#commands}
     */
    public Operator(SimCluster cluster, SplittableRandom random, long everyMs, List<List<OperatorCommand>> commands) {
        this.everyMs = everyMs;
        this.commands = commands;
        this.cluster = cluster;
        this.random = random;
        this.requests = new OperatorRequests(cluster, random, () -> active);
        this.resources = new ResourceOrders(cluster, random, requests);
        this.leaving = new LeavingBrokers(cluster, random, requests);
        this.orders = new ClusterOrders(cluster, random, requests);
        this.runbook = new Runbook(cluster, random, requests);
    }

    public void start() {
        runbook.start();
        if (!active) {
            active = true;
            next();
        }
    }

    /** Stops sending requests, and reverts whatever would keep the cluster from converging. */
    public void stop() {
        active = false;
        // Done twice, because a fence with an unknown outcome may commit a moment later.
        for (int id : fencedByHand) {
            unfence(id);
            cluster.queue().after(5000 * MS, () -> unfence(id));
        }
        for (int round = 0; round < REVERT_ROUNDS; round++) {
            cluster.queue().after(round * REVERT_EVERY_NS, this::endPlans);
        }
        revertsUntilNs = cluster.queue().nowNs() + REVERT_ROUNDS * REVERT_EVERY_NS;
    }

    /** A drain cordons its broker when it ends, which may be after the other reverts. */
    public void uncordonAll() {
        cluster.invariants().image().brokers().forEach(broker -> {
            if (broker.isCordoned()) {
                cordon(broker.id(), false);
            }
        });
    }

    /**
     * A broker keeps an election or a durable replica while no other broker has the code for it, so its drain would
     * never end (docs/elections.md, docs/operations.md).
     */
    void cancelDrainsWithoutSuccessor() {
        MetadataImage image = cluster.invariants().image();
        for (OperationRecord operation : image.operations().open()) {
            boolean empties = operation.getKind() != OperationKind.MAINTENANCE
                    && operation.getKind() != OperationKind.DRAIN_LEADERS;
            if (empties && operation.getBrokersList().stream().anyMatch(id -> isLastWithCode(image, id))) {
                change(operation, OperationAction.CANCEL);
            }
        }
    }

    private boolean isLastWithCode(MetadataImage image, int id) {
        return image.partitionsOn(id)
                .filter(state ->
                        isElection(state) ? HandledWork.hasCode(image, id, state) : isLackedByOthers(image, state))
                .anyMatch(state -> image.brokerStream()
                        .map(Broker::id)
                        .noneMatch(other -> !state.hasReplica(other)
                                && HandledWork.hasCode(image, other, state)
                                && HandledWork.handles(image, other, state)
                                && image.operations().openOn(other).isEmpty()));
    }

    private static boolean isLackedByOthers(MetadataImage image, PartitionState state) {
        return state.resource().isDurable()
                && image.brokerStream()
                        .anyMatch(other ->
                                !state.hasReplica(other.id()) && !HandledWork.handles(image, other.id(), state));
    }

    private boolean isElection(PartitionState state) {
        return SimSettings.elections(cluster.features())
                        .contains(state.resource().name())
                && state.resource().isOptional();
    }

    public LeavingBrokers leaving() {
        return leaving;
    }

    /** True while {@link #stop} still reverts changes. */
    public boolean isReverting() {
        return cluster.queue().nowNs() < revertsUntilNs;
    }

    /**
     * Lets paused operations and resources go on, and opens cordoned brokers: then every operation ends by itself. Takes back all settings, because one
     * may be a long delay.
     */
    private void endPlans() {
        MetadataImage image = cluster.invariants().image();
        for (OperationRecord operation : image.operations().open()) {
            if (operation.getState() == OperationState.PAUSED) {
                change(operation, OperationAction.RESUME);
            }
        }
        uncordonAll();
        resources.resumeAll(image);
        resetSettings();
    }

    /** Returns to the settings of the config files. */
    public void resetSettings() {
        for (SettingRecord setting : cluster.invariants().image().settings().all()) {
            orders.set(
                    SettingChange.newBuilder().setKey(setting.getKey()),
                    requests.options().setDryRun(false));
        }
    }

    /** Has the replicas of lost brokers replaced after {@code delayMs}, and only {@code moves} at a time. */
    public void replaceAfter(long delayMs, int moves) {
        orders.set(
                SettingChange.newBuilder().setKey("replacement.delay.ms").setValue(Long.toString(delayMs)),
                requests.options().setDryRun(false));
        orders.set(
                SettingChange.newBuilder().setKey("moves.in.flight.max").setValue(Integer.toString(moves)),
                requests.options().setDryRun(false));
    }

    public ClusterOrders orders() {
        return orders;
    }

    public Runbook runbook() {
        return runbook;
    }

    public ResourceOrders resources() {
        return resources;
    }

    long answered() {
        return requests.answered();
    }

    Set<OperatorCommand> used() {
        return requests.used();
    }

    private void next() {
        cluster.queue().after(random.nextLong(2 * everyMs * MS), () -> {
            if (active) {
                act();
                next();
            }
        });
    }

    private void act() {
        MetadataImage image = cluster.invariants().image();
        if (cluster.isRehearsal() && runbook.pending().isPresent()) {
            return; // a careless request during a restore would lose a user's data
        }
        if (commands.isEmpty() || cluster.isReformatted()) {
            return;
        }
        resources.ensureReplicated(image);
        resources.ensureJobs(image);
        List<OperatorCommand> group = commands.get(random.nextInt(commands.size()));
        OperatorCommand command = group.get(group.size() == 1 ? 0 : random.nextInt(group.size()));
        requests.as(command, () -> send(command, image));
    }

    private void send(OperatorCommand command, MetadataImage image) {
        switch (command) {
            case CREATE -> resources.create(image);
            case DELETE -> resources.delete(image);
            case RECREATE -> resources.recreate(image);
            case GROW -> resources.grow(image);
            case ALTER -> resources.alter(image);
            case SET_REPLICAS -> resources.setReplicas(image);
            case PAUSE_RESOURCE -> resources.pause(image);
            case EXCEED_QUOTA -> resources.exceedQuota();
            case MISTAKE -> resources.mistake();
            case MOVE -> move(image);
            case REASSIGN -> reassign(image);
            case ELECT -> elect(image);
            case ELECT_UNCLEAN -> electCarelessly(image);
            case RELEASE -> release(image);
            case FENCE -> fence();
            case CORDON -> cordon(anyBroker(image), random.nextBoolean());
            case SET_CAPACITY -> setCapacity(anyBroker(image), 50 + random.nextInt(200));
            case DRAIN -> operate(image, OperationKind.DRAIN);
            case DRAIN_LEADERS -> operate(image, OperationKind.DRAIN_LEADERS);
            case REPLACE -> operate(image, OperationKind.REPLACE);
            case REPLACE_NOW -> operate(image, OperationKind.REPLACE_NOW);
            case MAINTENANCE -> operate(image, OperationKind.MAINTENANCE);
            case REMOVE -> remove(image);
            case CHANGE_OPERATION -> change(image);
            case PAUSE_BALANCE -> pauseBalance(random.nextInt(20_000));
            case LIFT_HOLD -> liftHold(random.nextInt(LIFT_MS));
            case CHANGE_SETTING -> orders.changeSetting();
            case CHANGE_TIMING -> orders.changeTiming();
            case FINALIZE_LEVEL -> orders.finalizeLevel(image);
            case ADD_BROKER -> orders.addBroker();
            case SCALE_IN -> orders.scaleIn();
            case OWN_DRAIN -> orders.ownDrain(image, anyBroker(image));
            case LEAVE -> leaving.leave(anyBroker(image));
        }
    }

    private void move(MetadataImage image) {
        List<PartitionState> all = new ArrayList<>();
        for (Resource resource : image.resources()) {
            all.add(image.partition(resource.id(), random.nextInt(resource.partitions()))
                    .orElseThrow());
        }
        if (all.isEmpty()) {
            return;
        }
        PartitionState state = all.get(random.nextInt(all.size()));
        MovePartitionRequest request = MovePartitionRequest.newBuilder()
                .setResource(state.resource().name())
                .setPartition(state.partition())
                .setTo(isElection(state) ? anyBroker(image) : state.replica(random.nextInt(state.replicaCount())))
                .setOptions(requests.options())
                .build();
        requests.ask(new MoveLeader(request), request.getOptions(), ChangeReply.class, ChangeReply::getOffset);
    }

    /** Of a partition that nobody leads, if there is any, so that data is given up now and then; never that of a replicated resource. */
    private void elect(MetadataImage image) {
        if (image.resourceCount() > 0) {
            PartitionState state = anyLeaderless(image);
            elect(
                    state,
                    ElectLeaderRequest.newBuilder()
                            .setPartition(state.partition())
                            .setUnclean(
                                    random.nextBoolean() && !state.resource().isReplicated()));
        }
    }

    /** An unclean election of one partition or of all, without a look at the disks. */
    private void electCarelessly(MetadataImage image) {
        if (image.resourceCount() == 0) {
            return;
        }
        PartitionState state = anyLeaderless(image);
        boolean all = random.nextInt(3) == 0;
        ElectLeaderRequest.Builder election = ElectLeaderRequest.newBuilder()
                .setUnclean(true)
                .setAllPartitions(all)
                .setPartition(all ? -1 : state.partition());
        switch (random.nextInt(3)) {
            case 0 -> election.setTo(anyBroker(image));
            case 1 -> election.setTo(state.replica(random.nextInt(state.replicaCount())));
            default -> {}
        }
        elect(state, election);
    }

    private void elect(PartitionState state, ElectLeaderRequest.Builder election) {
        ElectLeaderRequest request = election.setResource(state.resource().name())
                .setOptions(requests.options())
                .build();
        requests.ask(new ElectLeader(request), request.getOptions(), ChangeReply.class, ChangeReply::getOffset);
    }

    /** Any partition if all are led. Not for an image without resources. */
    private PartitionState anyLeaderless(MetadataImage image) {
        List<Integer> slots = new ArrayList<>();
        image.sets().leaderless().forEachRemaining((int slot) -> slots.add(slot));
        Resource resource = resources.any(image);
        return image.partitionAt(
                slots.isEmpty()
                        ? resource.slotOf(random.nextInt(resource.partitions()))
                        : slots.get(random.nextInt(slots.size())));
    }

    private void release(MetadataImage image) {
        if (image.resourceCount() > 0) {
            PartitionState any = anyLeaderless(image);
            runbook.release(Runbook.parked(image).findFirst().orElse(any), requests.options());
        }
    }

    private void liftHold(int forMs) {
        LiftFencingHoldRequest request = LiftFencingHoldRequest.newBuilder()
                .setDurationMs(forMs)
                .setOptions(requests.options().setDryRun(false))
                .build();
        requests.ask(new LiftHold(request), request.getOptions(), ChangeReply.class, ChangeReply::getOffset);
    }

    /** Decommissions a broker, or removes a dead one, often with its data. The {@link Runbook} brings the machine back. */
    private void remove(MetadataImage image) {
        int id = anyDeadBroker(image);
        if (cluster.shape().isVoter(id)) {
            return;
        }
        boolean dead = image.broker(id).filter(Broker::isFenced).isPresent();
        StartOperationRequest request = StartOperationRequest.newBuilder()
                .setKind(dead ? OperationKind.REMOVE : OperationKind.DECOMMISSION)
                .addBrokers(id)
                .setAcceptsLoss(dead && random.nextInt(3) > 0)
                .setOptions(requests.options())
                .build();
        requests.ask(
                new StartOperation(request), request.getOptions(), OperationReply.class, OperationReply::getOffset);
    }

    private void fence() {
        List<Integer> live = new ArrayList<>(cluster.liveBrokers());
        if (live.size() < 2) {
            return;
        }
        fence(live.get(random.nextInt(live.size())));
    }

    /** Fences a broker for up to ten seconds. */
    public void fence(int id) {
        SetBrokerFenceRequest request = SetBrokerFenceRequest.newBuilder()
                .setId(id)
                .setFenced(true)
                .setReason("rehearsal")
                .setOptions(requests.options())
                .build();
        fencedByHand.add(id);
        requests.ask(new SetFence(request), request.getOptions(), ChangeReply.class, ChangeReply::getOffset);
        cluster.queue().after(random.nextLong(10_000 * MS), () -> unfence(id));
    }

    private void unfence(int id) {
        SetBrokerFenceRequest request = SetBrokerFenceRequest.newBuilder()
                .setId(id)
                .setFenced(false)
                .setReason("rehearsal over")
                .setOptions(requests.options().setDryRun(false))
                .build();
        requests.ask(new SetFence(request), request.getOptions(), ChangeReply.class, ChangeReply::getOffset);
    }

    private int anyBroker(MetadataImage image) {
        List<Integer> ids = new ArrayList<>();
        image.brokers().forEach(broker -> ids.add(broker.id()));
        return ids.isEmpty() ? 1 : ids.get(random.nextInt(ids.size()));
    }

    /** One that is fenced, if there is any. */
    private int anyDeadBroker(MetadataImage image) {
        for (Broker broker : image.brokers()) {
            if (broker.isFenced()) {
                return broker.id();
            }
        }
        return anyBroker(image);
    }

    /** An operation that keeps the broker in the cluster. */
    private void operate(MetadataImage image, OperationKind kind) {
        StartOperationRequest request = StartOperationRequest.newBuilder()
                .setKind(kind)
                .addBrokers(kind == OperationKind.REPLACE_NOW ? anyDeadBroker(image) : anyBroker(image))
                .setAsFarAsPossible(kind == OperationKind.REPLACE_NOW && random.nextBoolean())
                .setReplacement(anyBroker(image))
                .setDurationMs(1000 + random.nextInt(20_000))
                .setOptions(requests.options())
                .build();
        requests.ask(
                new StartOperation(request), request.getOptions(), OperationReply.class, OperationReply::getOffset);
    }

    private void change(MetadataImage image) {
        List<OperationRecord> open = image.operations().open();
        if (!open.isEmpty()) {
            OperationAction[] actions = {OperationAction.PAUSE, OperationAction.RESUME, OperationAction.CANCEL};
            change(open.get(random.nextInt(open.size())), actions[random.nextInt(actions.length)]);
        }
    }

    private void change(OperationRecord operation, OperationAction action) {
        ChangeOperationRequest request = ChangeOperationRequest.newBuilder()
                .setId(operation.getOperationId())
                .setAction(action)
                .setOptions(requests.options().setDryRun(false))
                .build();
        requests.ask(
                new ChangeOperation(request), request.getOptions(), OperationReply.class, OperationReply::getOffset);
    }

    private void cordon(int id, boolean cordoned) {
        SetBrokerCordonRequest request = SetBrokerCordonRequest.newBuilder()
                .setId(id)
                .setCordoned(cordoned)
                .setOptions(requests.options().setDryRun(false))
                .build();
        requests.ask(new SetCordon(request), request.getOptions(), ChangeReply.class, ChangeReply::getOffset);
    }

    private void reassign(MetadataImage image) {
        if (image.resourceCount() == 0) {
            return;
        }
        Resource resource = resources.any(image);
        TreeSet<Integer> brokers = new TreeSet<>();
        for (int i = random.nextInt(4); i > 0; i--) {
            brokers.add(anyBroker(image));
        }
        ReassignPartitionRequest request = ReassignPartitionRequest.newBuilder()
                .setResource(resource.name())
                .setPartition(random.nextInt(resource.partitions()))
                .addAllReplicas(brokers)
                .setOptions(requests.options())
                .build();
        requests.ask(new ReassignPartition(request), request.getOptions(), ChangeReply.class, ChangeReply::getOffset);
    }

    private void setCapacity(int id, int capacity) {
        SetBrokerTraitsRequest request = SetBrokerTraitsRequest.newBuilder()
                .setTraits(BrokerTraitsRecord.newBuilder().setBrokerId(id).setCapacity(capacity))
                .setOptions(requests.options())
                .build();
        requests.ask(new SetTraits(request), request.getOptions(), ChangeReply.class, ChangeReply::getOffset);
    }

    private void pauseBalance(int forMs) {
        PauseBalanceRequest request = PauseBalanceRequest.newBuilder()
                .setDurationMs(forMs)
                .setOptions(requests.options())
                .build();
        requests.ask(new PauseBalance(request), request.getOptions(), ChangeReply.class, ChangeReply::getOffset);
    }
}
