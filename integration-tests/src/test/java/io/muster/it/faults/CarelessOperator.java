package io.muster.it.faults;

import io.muster.it.NodeProcess;
import io.muster.it.ProcessCluster;
import io.muster.it.store.ReplicatedStore;
import io.muster.log.v1.FailurePolicy;
import io.muster.log.v1.OperationKind;
import io.muster.log.v1.OperationState;
import io.muster.log.v1.StateKind;
import io.muster.rpc.v1.AdminServiceGrpc.AdminServiceBlockingStub;
import io.muster.rpc.v1.AlterResourceRequest;
import io.muster.rpc.v1.ChangeOperationRequest;
import io.muster.rpc.v1.ChangeOptions;
import io.muster.rpc.v1.CreateResourceRequest;
import io.muster.rpc.v1.ElectLeaderRequest;
import io.muster.rpc.v1.ListBrokersRequest;
import io.muster.rpc.v1.ListOperationsRequest;
import io.muster.rpc.v1.ListResourcesRequest;
import io.muster.rpc.v1.MovePartitionRequest;
import io.muster.rpc.v1.OperationAction;
import io.muster.rpc.v1.OperationInfo;
import io.muster.rpc.v1.PartitionInfo;
import io.muster.rpc.v1.ReassignPartitionRequest;
import io.muster.rpc.v1.SetBrokerCordonRequest;
import io.muster.rpc.v1.StartOperationRequest;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.Optional;
import java.util.Random;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.locks.LockSupport;
import java.util.function.BiFunction;
import java.util.function.Consumer;
import java.util.function.Function;

/**
 * An operator who creates the durable resources, and then moves, elects, pauses and drains without looking at the state of the cluster.
 * Muster must refuse a command, or apply it without losing data. {@link #stop} may be called by any thread.
 */
final class CarelessOperator implements Runnable {
    private record Durable(String name, int replicas) {}

    private static final Durable SINGLE = new Durable(ReplicatedStore.PREFIX + "single", 1);
    /** Its replication factor changes. */
    private static final Durable RESIZED = new Durable(ReplicatedStore.PREFIX + "resized", 3);
    /** Only this one gets needless unclean elections, so the others lose no write unless a disk is lost. */
    private static final Durable RISKED = new Durable(ReplicatedStore.PREFIX + "risked", 2);

    private static final List<Durable> RESOURCES =
            List.of(SINGLE, new Durable(ReplicatedStore.PREFIX + "pair", 2), RESIZED, RISKED);
    private static final int PARTITIONS = 3;
    /** Shorter than many faults, so that replicas are replaced during the run. */
    private static final Duration REPLACEMENT_DELAY = Duration.ofSeconds(3);

    private static final Duration PACE = Duration.ofMillis(200);
    private static final List<OperationKind> OPERATIONS =
            List.of(OperationKind.DRAIN, OperationKind.DRAIN_LEADERS, OperationKind.REPLACE_NOW);

    private final ProcessCluster cluster;
    private final Random random;
    private final AdminClient client;
    private final RecordingClient changes;
    private final Set<String> uncleanRequests = ConcurrentHashMap.newKeySet();
    private volatile boolean stopped;

    CarelessOperator(
            long seed, ProcessCluster cluster, AdminClient client, HistoryRecorder recorder, List<String> defects) {
        this.cluster = cluster;
        this.random = new Random(seed * 37);
        this.client = client;
        this.changes = new RecordingClient("s" + seed + "-operator-", client, random, recorder, defects);
    }

    void createDurableResources() {
        for (Durable resource : RESOURCES) {
            cluster.create(CreateResourceRequest.newBuilder()
                    .setName(resource.name())
                    .setPartitions(PARTITIONS)
                    .setReplicas(resource.replicas())
                    .setStateKind(StateKind.STATE_DURABLE)
                    .setFailures(FailurePolicy.newBuilder().setReplacementDelayMs(REPLACEMENT_DELAY.toMillis())));
        }
    }

    /** The ids of its requests for unclean elections, whatever their outcome. */
    Set<String> uncleanRequests() {
        return Set.copyOf(uncleanRequests);
    }

    void stop() {
        stopped = true;
    }

    @Override
    public void run() {
        while (!stopped) {
            act(random.nextInt(100));
            LockSupport.parkNanos(PACE.toNanos());
        }
    }

    private void act(int dice) {
        Durable resource = RESOURCES.get(random.nextInt(RESOURCES.size()));
        int partition = random.nextInt(PARTITIONS);
        int broker = 1 + random.nextInt(cluster.nodes().size());
        if (dice < 40) {
            reassign(resource, partition, anyBrokers(resource.replicas()));
        } else if (dice < 48) {
            reassign(resource, partition, List.of());
        } else if (dice < 64) {
            move(resource, partition, broker);
        } else if (dice < 69) {
            elect(election(resource.name(), partition));
        } else if (dice < 75) {
            elect(election(RISKED.name(), partition).setUnclean(true));
        } else if (dice < 80) {
            elect(election(RISKED.name(), partition).setUnclean(true).setTo(broker));
        } else if (dice < 85) {
            alter(AlterResourceRequest.newBuilder().setName(RESIZED.name()).setReplicas(1 + random.nextInt(3)));
        } else if (dice < 88) {
            alter(AlterResourceRequest.newBuilder().setName(resource.name()).setPaused(true));
        } else if (dice < 91) {
            startOperation(OPERATIONS.get(random.nextInt(OPERATIONS.size())), broker);
        } else {
            cleanUp();
        }
    }

    private List<Integer> anyBrokers(int count) {
        List<Integer> ids =
                new ArrayList<>(cluster.nodes().stream().map(NodeProcess::id).toList());
        Collections.shuffle(ids, random);
        return ids.subList(0, count);
    }

    /**
     * Takes back pauses, operations and cordons, and elects a leader where a lost disk had the last ready replica. Everything else must be
     * repaired without help. Returns true if nothing was left to do.
     */
    boolean cleanUp() {
        return !List.of(resumeAll(), cancelOperations(), uncordonAll(), electWhereNoReplicaIsReady())
                .contains(false);
    }

    private boolean resumeAll() {
        return forEachFound(
                stub ->
                        stub
                                .listResources(ListResourcesRequest.newBuilder()
                                        .setStrict(true)
                                        .build())
                                .getResourcesList()
                                .stream()
                                .filter(resource -> resource.getPaused())
                                .toList(),
                resource -> alter(AlterResourceRequest.newBuilder()
                        .setName(resource.getName())
                        .setPaused(false)));
    }

    private boolean cancelOperations() {
        return forEachFound(
                stub -> stub.listOperations(ListOperationsRequest.getDefaultInstance()).getOperationsList().stream()
                        .filter(operation -> operation.getState() == OperationState.RUNNING)
                        .toList(),
                this::cancel);
    }

    private boolean uncordonAll() {
        return forEachFound(
                stub -> stub.listBrokers(ListBrokersRequest.getDefaultInstance()).getBrokersList().stream()
                        .filter(broker -> broker.getCordoned())
                        .toList(),
                broker -> uncordon(broker.getId()));
    }

    /** The data checker reports a ready set that became empty for any other reason than a lost disk. */
    private boolean electWhereNoReplicaIsReady() {
        return forEachFound(
                stub -> ProcessCluster.allPartitions(stub).stream()
                        .filter(p -> p.getResource().startsWith(ReplicatedStore.PREFIX))
                        .filter(p -> p.getReadyCount() == 0 && p.getLeaderEpoch() > 0)
                        .toList(),
                (PartitionInfo p) ->
                        elect(election(p.getResource(), p.getPartition()).setUnclean(true)));
    }

    /** Returns true if the controller answered and the list was empty. */
    private <T> boolean forEachFound(Function<AdminServiceBlockingStub, List<T>> query, Consumer<T> action) {
        Optional<List<T>> found = Optional.ofNullable(client.call(query).reply());
        found.ifPresent(all -> all.forEach(action));
        return found.filter(List::isEmpty).isPresent();
    }

    private void reassign(Durable resource, int partition, List<Integer> brokers) {
        var request = ReassignPartitionRequest.newBuilder()
                .setResource(resource.name())
                .setPartition(partition)
                .addAllReplicas(brokers);
        change(
                "reassign " + resource.name() + "/" + partition + " to " + brokers,
                (stub, options) -> stub.reassignPartition(
                                request.setOptions(options).build())
                        .getOffset());
    }

    private void move(Durable resource, int partition, int broker) {
        var request = MovePartitionRequest.newBuilder()
                .setResource(resource.name())
                .setPartition(partition)
                .setTo(broker);
        change(
                "move " + resource.name() + "/" + partition + " to " + broker,
                (stub, options) ->
                        stub.movePartition(request.setOptions(options).build()).getOffset());
    }

    private static ElectLeaderRequest.Builder election(String resource, int partition) {
        return ElectLeaderRequest.newBuilder().setResource(resource).setPartition(partition);
    }

    private void elect(ElectLeaderRequest.Builder request) {
        change(
                "elect " + request.getResource() + "/" + request.getPartition()
                        + (request.getUnclean() ? ", unclean" : ""),
                (stub, options) -> {
                    if (request.getUnclean()) {
                        uncleanRequests.add(options.getRequestId());
                    }
                    return stub.electLeader(request.setOptions(options).build()).getOffset();
                });
    }

    private void alter(AlterResourceRequest.Builder request) {
        change(
                "alter " + request.getName(),
                (stub, options) ->
                        stub.alterResource(request.setOptions(options).build()).getOffset());
    }

    private void startOperation(OperationKind kind, int broker) {
        var request = StartOperationRequest.newBuilder()
                .setKind(kind)
                .addBrokers(broker)
                .setAsFarAsPossible(true);
        change(
                kind + " of broker " + broker,
                (stub, options) ->
                        stub.startOperation(request.setOptions(options).build()).getOffset());
    }

    private void cancel(OperationInfo operation) {
        var request =
                ChangeOperationRequest.newBuilder().setId(operation.getId()).setAction(OperationAction.CANCEL);
        change(
                "cancel operation " + operation.getId(),
                (stub, options) -> stub.changeOperation(
                                request.setOptions(options).build())
                        .getOffset());
    }

    private void uncordon(int broker) {
        var request = SetBrokerCordonRequest.newBuilder().setId(broker).setCordoned(false);
        change(
                "uncordon " + broker,
                (stub, options) -> stub.setBrokerCordon(
                                request.setOptions(options).build())
                        .getOffset());
    }

    /** @param call returns the offset of the reply */
    private void change(String what, BiFunction<AdminServiceBlockingStub, ChangeOptions, Long> call) {
        changes.<Long>change(
                what, ChangeOptions.newBuilder(), Long::longValue, options -> stub -> call.apply(stub, options));
    }
}
