package io.muster.client;

import io.muster.client.locate.KnownCluster;
import io.muster.client.locate.NodeSurvey;
import io.muster.client.transport.Channels;
import io.muster.error.ErrorCode;
import io.muster.error.MusterException;
import io.muster.log.v1.OperationKind;
import io.muster.logging.SafeLogger;
import io.muster.rpc.v1.AdminServiceGrpc.AdminServiceBlockingStub;
import io.muster.rpc.v1.AlterResourceRequest;
import io.muster.rpc.v1.AppliedPlan;
import io.muster.rpc.v1.CanStopReply;
import io.muster.rpc.v1.CanStopRequest;
import io.muster.rpc.v1.CancelVoterChangeRequest;
import io.muster.rpc.v1.ChangeOperationRequest;
import io.muster.rpc.v1.ChangeOptions;
import io.muster.rpc.v1.ChangeReply;
import io.muster.rpc.v1.ChangeVotersRequest;
import io.muster.rpc.v1.ClearCheckpointsRequest;
import io.muster.rpc.v1.ClusterStatus;
import io.muster.rpc.v1.CreateResourceReply;
import io.muster.rpc.v1.CreateResourceRequest;
import io.muster.rpc.v1.DeleteResourceRequest;
import io.muster.rpc.v1.DescribeBalanceReply;
import io.muster.rpc.v1.DescribeBalanceRequest;
import io.muster.rpc.v1.DescribeBrokerReply;
import io.muster.rpc.v1.DescribeBrokerRequest;
import io.muster.rpc.v1.DescribeFeaturesReply;
import io.muster.rpc.v1.DescribeFeaturesRequest;
import io.muster.rpc.v1.DescribePartitionReply;
import io.muster.rpc.v1.DescribePartitionRequest;
import io.muster.rpc.v1.DescribeQuorumReply;
import io.muster.rpc.v1.DescribeQuorumRequest;
import io.muster.rpc.v1.DescribeResourceReply;
import io.muster.rpc.v1.DescribeResourceRequest;
import io.muster.rpc.v1.DescribeStatusRequest;
import io.muster.rpc.v1.ElectLeaderRequest;
import io.muster.rpc.v1.ExplainBrokerReply;
import io.muster.rpc.v1.ExplainBrokerRequest;
import io.muster.rpc.v1.ExplainPartitionReply;
import io.muster.rpc.v1.ExplainPartitionRequest;
import io.muster.rpc.v1.FinalizeFeaturesRequest;
import io.muster.rpc.v1.ForecastReply;
import io.muster.rpc.v1.ForecastRequest;
import io.muster.rpc.v1.FreeBrokerIdRequest;
import io.muster.rpc.v1.LiftFencingHoldRequest;
import io.muster.rpc.v1.ListBrokersReply;
import io.muster.rpc.v1.ListBrokersRequest;
import io.muster.rpc.v1.ListCheckpointsReply;
import io.muster.rpc.v1.ListCheckpointsRequest;
import io.muster.rpc.v1.ListJobsReply;
import io.muster.rpc.v1.ListJobsRequest;
import io.muster.rpc.v1.ListOperationsReply;
import io.muster.rpc.v1.ListOperationsRequest;
import io.muster.rpc.v1.ListPartitionsReply;
import io.muster.rpc.v1.ListPartitionsRequest;
import io.muster.rpc.v1.ListResourcesReply;
import io.muster.rpc.v1.ListResourcesRequest;
import io.muster.rpc.v1.ListRevocationsReply;
import io.muster.rpc.v1.ListRevocationsRequest;
import io.muster.rpc.v1.ListSettingsReply;
import io.muster.rpc.v1.ListSettingsRequest;
import io.muster.rpc.v1.MovePartitionRequest;
import io.muster.rpc.v1.NodeDump;
import io.muster.rpc.v1.NodeList;
import io.muster.rpc.v1.NodeStatus;
import io.muster.rpc.v1.OperationReply;
import io.muster.rpc.v1.PauseBalanceRequest;
import io.muster.rpc.v1.ReadHistoryReply;
import io.muster.rpc.v1.ReadHistoryRequest;
import io.muster.rpc.v1.ReassignPartitionRequest;
import io.muster.rpc.v1.ReleasePartitionRequest;
import io.muster.rpc.v1.ReplayHistoryReply;
import io.muster.rpc.v1.ReplayHistoryRequest;
import io.muster.rpc.v1.ResourceInfo;
import io.muster.rpc.v1.RunJobRequest;
import io.muster.rpc.v1.SetBrokerCordonRequest;
import io.muster.rpc.v1.SetBrokerFenceRequest;
import io.muster.rpc.v1.SetBrokerTraitsRequest;
import io.muster.rpc.v1.SetCheckpointRequest;
import io.muster.rpc.v1.SetRevocationRequest;
import io.muster.rpc.v1.SetSettingsRequest;
import io.muster.rpc.v1.StartOperationRequest;
import io.muster.rpc.v1.StatusServiceGrpc;
import io.muster.rpc.v1.TransferControllerRequest;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.CompletionStage;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/**
 * Administers a cluster from code. It can do everything that the command line can, which is built on it.
 *
 * <pre>{@code
 * try (MusterAdmin admin = MusterAdmin.connect("127.0.0.1:9090")) {
 *     admin.ensureResource("orders", ResourceSpec.of(12, 2)).toCompletableFuture().join();
 * }
 * }</pre>
 *
 * <p>Connect it to any nodes. It finds the controller, follows it through elections, and retries a call if that is
 * safe. Each change has a request id, so it is applied only once, however often it is sent. To retry a change after a
 * restart of your program, set your own id in {@link ChangeOptions}.
 *
 * <p>The common calls have a form with plain arguments. The forms that take a request also offer dry runs, request ids and strict reads.
 *
 * <p>If a call fails, its stage completes with a {@link MusterException}. The {@link ErrorCode} says whether the call
 * was refused, may be retried, or may have been applied. No call takes longer than the timeout; where a reply arrives in
 * pieces, that holds for each piece.
 *
 * <p>Thread-safe. Calls run on the client's own daemon threads. Functions that you add to a stage run there too, and
 * should not block for long.
 */
public final class MusterAdmin implements AutoCloseable {
    /** The default timeout of a call, including elections. */
    public static final Duration DEFAULT_TIMEOUT = Duration.ofSeconds(10);

    private final NodeSurvey survey;
    private final AdminCalls calls;
    private final VoterMemories survivors;

    MusterAdmin(KnownCluster cluster, Channels channels, Duration timeout) {
        this.survey = new NodeSurvey(cluster, channels, timeout);
        this.calls = new AdminCalls(cluster, timeout);
        this.survivors = new VoterMemories(cluster, channels, timeout);
    }

    /**
     * Creates a client for the cluster of these nodes. It connects with the first call.
     *
     * @param nodes gRPC listeners of one or more nodes, "host:port,host:port"; any nodes will do
     * @throws IllegalArgumentException if that is not a list of addresses
     */
    public static MusterAdmin connect(String nodes) {
        return connect(nodes, DEFAULT_TIMEOUT);
    }

    /** Like {@link #connect(String)}, with a timeout for each call. */
    public static MusterAdmin connect(String nodes, Duration timeout) {
        return connect(nodes, timeout, Channels.plain());
    }

    /**
     * Like {@link #connect(String, Duration)}, over TLS. The cluster's history then names the holder of the certificate for each change.
     *
     * @param credentials close them after this client
     */
    public static MusterAdmin connect(String nodes, Duration timeout, Credentials credentials) {
        return connect(nodes, timeout, credentials.channels());
    }

    static MusterAdmin connect(String nodes, Duration timeout, Channels channels) {
        return new MusterAdmin(KnownCluster.of(nodes, channels), channels, timeout);
    }

    // ---- resources and partitions

    /**
     * Creates a resource unless it exists. Safe to call from every node at every start.
     *
     * <p>An existing resource stays as it is: operators may have given it more partitions, other replicas, tags or properties. A warning
     * names the differences, which {@link #applyResource} removes. Only if it has fewer partitions than {@code spec}, or another state,
     * ownership or replication, this fails with FAILED_PRECONDITION.
     *
     * <p>A new resource needs as many eligible brokers as it has replicas. While there are fewer, as in a cluster that is starting, this
     * waits. When the timeout expires, it fails with FAILED_PRECONDITION and the number of eligible brokers; nothing was created. Other
     * refusals, such as an invalid name or an exceeded limit, do not wait.
     *
     * <p>It waits for the end of a deletion of that name, and then fails with OVERLOADED.
     *
     * <p>It also waits for a controller, and then fails with NOT_CONTROLLER, or with UNKNOWN_OUTCOME if the creation was sent; retry then. It
     * fails at once with UNAVAILABLE if every bootstrap address refuses the connection.
     */
    public CompletionStage<ResourceInfo> ensureResource(String name, ResourceSpec spec) {
        return calls.run(() -> resourceCall(name, spec).ensure());
    }

    /**
     * Makes a resource match {@code spec}: creates it like {@link #ensureResource(String, ResourceSpec)}, or alters it. Idempotent. Whatever
     * the spec leaves out returns to its default, including properties and settings of operators; a paused resource stays paused.
     *
     * <p>Fails with FAILED_PRECONDITION and changes nothing if the spec has fewer partitions, or another state, ownership or replication.
     * The same holds for more partitions, unless {@link #growResource(String, int)} would add them.
     *
     * @since 0.2.0
     */
    public CompletionStage<ResourceInfo> applyResource(String name, ResourceSpec spec) {
        return applyResource(name, spec, false);
    }

    /**
     * Like {@link #applyResource(String, ResourceSpec)}.
     *
     * @param acceptsRemap true adds partitions to any resource, as in {@link #growResource(String, int, boolean)}. That is a second change, so
     *     the other settings stay applied if it is refused.
     * @since 0.7.0
     */
    public CompletionStage<ResourceInfo> applyResource(String name, ResourceSpec spec, boolean acceptsRemap) {
        return calls.run(() -> resourceCall(name, spec).apply(acceptsRemap));
    }

    EnsureResourcesCall resourcesCall(Map<String, ResourceSpec> specs) {
        return new EnsureResourcesCall(calls, specs);
    }

    private EnsureResourceCall resourceCall(String name, ResourceSpec spec) {
        return new EnsureResourceCall(name, spec, calls.by(ChangeOptions.getDefaultInstance()), calls.call());
    }

    /**
     * Creates a resource; the controller places its partitions. Fails with ALREADY_EXISTS if there is already a
     * resource of that name.
     */
    public CompletionStage<CreateResourceReply> createResource(CreateResourceRequest request) {
        return calls.change(request, (stub, sent) -> stub.createResource(sent));
    }

    /**
     * Changes a resource's partition count, replica count or policy. More partitions need {@code setAcceptRemap(true)}, or a resource that
     * {@link #growResource(String, int)} accepts.
     */
    public CompletionStage<CreateResourceReply> alterResource(AlterResourceRequest request) {
        return calls.change(request, (stub, sent) -> stub.alterResource(sent));
    }

    /**
     * Increases the partition count to {@code total}. Existing keys then map to other partitions, so this fails with FAILED_PRECONDITION unless
     * the resource is stateless, leased and {@linkplain #setPaused paused}. It waits until the owners have released it.
     */
    public CompletionStage<CreateResourceReply> growResource(String name, int total) {
        return growResource(name, total, false);
    }

    /**
     * Like {@link #growResource(String, int)}.
     *
     * @param acceptsRemap true grows any resource at once. A key may then have two owners, and its data does not move.
     * @since 0.7.0
     */
    public CompletionStage<CreateResourceReply> growResource(String name, int total, boolean acceptsRemap) {
        return alterResource(AlterResourceRequest.newBuilder()
                .setName(name)
                .setPartitions(total)
                .setAcceptRemap(acceptsRemap)
                .build());
    }

    /** Changes the number of replicas of each partition. */
    public CompletionStage<CreateResourceReply> setReplicas(String name, int replicas) {
        return alterResource(AlterResourceRequest.newBuilder()
                .setName(name)
                .setReplicas(replicas)
                .build());
    }

    /** Pauses a resource, so that its owners release its partitions, or resumes it. */
    public CompletionStage<CreateResourceReply> setPaused(String name, boolean paused) {
        return alterResource(AlterResourceRequest.newBuilder()
                .setName(name)
                .setPaused(paused)
                .build());
    }

    /**
     * Deletes a resource and its partitions. The deletion of a leased resource waits for the guarded actions and the {@code release} of its
     * owners, so call this outside its guards. If that outlasts the timeout, this fails with UNKNOWN_OUTCOME, and the deletion continues.
     */
    public CompletionStage<ChangeReply> deleteResource(DeleteResourceRequest request) {
        return calls.change(request, AdminServiceBlockingStub::deleteResource);
    }

    /** Deletes a resource and its partitions, when the owners of a leased one have released them. */
    public CompletionStage<ChangeReply> deleteResource(String name) {
        return deleteResource(DeleteResourceRequest.newBuilder().setName(name).build());
    }

    /** All resources. */
    public CompletionStage<ListResourcesReply> listResources(ListResourcesRequest request) {
        return calls.run(() -> ResourcePages.read(request, page -> calls.call().ask(stub -> stub.listResources(page))));
    }

    /** All resources. */
    public CompletionStage<ListResourcesReply> listResources() {
        return listResources(ListResourcesRequest.getDefaultInstance());
    }

    /** One resource and its partitions. */
    public CompletionStage<DescribeResourceReply> describeResource(DescribeResourceRequest request) {
        return calls.read(stub -> stub.describeResource(request));
    }

    /** One resource and its partitions. */
    public CompletionStage<DescribeResourceReply> describeResource(String name) {
        return describeResource(
                DescribeResourceRequest.newBuilder().setName(name).build());
    }

    /** Partitions, all or filtered, in one reply. If there may be very many, take them piece by piece instead. */
    public CompletionStage<ListPartitionsReply> listPartitions(ListPartitionsRequest request) {
        ListPartitionsReply.Builder all = ListPartitionsReply.newBuilder();
        return listPartitions(request, all::mergeFrom).thenApply(nothing -> all.build());
    }

    /**
     * Partitions, all or filtered, in pieces. All pieces show the same offset. The controller sends no faster than {@code
     * out} takes them, so a million partitions need little memory.
     *
     * @param out receives each piece as it arrives, on one thread; an exception cancels the call
     * @return completes after the last piece; fails if the reply was interrupted, or with FAILED_PRECONDITION if the controller's
     *     version does not support a filter
     */
    public CompletionStage<@Nullable Void> listPartitions(
            ListPartitionsRequest request, Consumer<ListPartitionsReply> out) {
        return calls.stream((stub, pieces) -> stub.listPartitions(request, pieces), out);
    }

    /** One partition: its leader and replicas, its ownership mode, and its last changes. */
    public CompletionStage<DescribePartitionReply> describePartition(DescribePartitionRequest request) {
        return calls.read(stub -> stub.describePartition(request));
    }

    /** One partition: its leader, its replicas and its ready set. */
    public CompletionStage<DescribePartitionReply> describePartition(String resource, int partition) {
        return describePartition(DescribePartitionRequest.newBuilder()
                .setResource(resource)
                .setPartition(partition)
                .build());
    }

    /** Why a partition is where it is, why not on another broker, and why it does not move. */
    public CompletionStage<ExplainPartitionReply> explainPartition(ExplainPartitionRequest request) {
        return calls.read(stub -> stub.explainPartition(request));
    }

    /** Moves the leadership of a partition to another of its replicas. */
    public CompletionStage<ChangeReply> movePartition(MovePartitionRequest request) {
        return calls.change(request, AdminServiceBlockingStub::movePartition);
    }

    /** Moves the leadership of a partition to another of its ready replicas. */
    public CompletionStage<ChangeReply> movePartition(String resource, int partition, int to) {
        return movePartition(MovePartitionRequest.newBuilder()
                .setResource(resource)
                .setPartition(partition)
                .setTo(to)
                .build());
    }

    /** Elects the preferred replica of a partition, or runs an unclean election, which discards data. */
    public CompletionStage<ChangeReply> electLeader(ElectLeaderRequest request) {
        ElectLeaderRequest.Builder sent = request.toBuilder();
        boolean namesSeveral = request.getPartitionsCount() > 0 || request.getAllPartitions();
        if (request.hasTo() && !namesSeveral) {
            sent.addPartitions(request.getPartition());
        }
        // A controller that does not know these fields refuses partition -1, and so cannot elect what was not asked
        // for.
        ElectLeaderRequest safe =
                request.hasTo() || namesSeveral ? sent.setPartition(-1).build() : request;
        return calls.change(safe, AdminServiceBlockingStub::electLeader);
    }

    /** Elects the best remaining replica of a durable partition that no ready replica can lead. Data that only other replicas have is lost. */
    public CompletionStage<ChangeReply> electUnclean(String resource, int partition) {
        return electLeader(ElectLeaderRequest.newBuilder()
                .setResource(resource)
                .setPartition(partition)
                .setUnclean(true)
                .build());
    }

    /** Places a partition on given brokers and pins it there, or unpins it. */
    public CompletionStage<ChangeReply> reassignPartition(ReassignPartitionRequest request) {
        return calls.change(request, AdminServiceBlockingStub::reassignPartition);
    }

    /** Places a partition on these brokers, the preferred leader first, and pins it there. An empty list unpins it. */
    public CompletionStage<ChangeReply> reassignPartition(String resource, int partition, List<Integer> brokers) {
        return reassignPartition(ReassignPartitionRequest.newBuilder()
                .setResource(resource)
                .setPartition(partition)
                .addAllReplicas(brokers)
                .build());
    }

    /** Lets a parked partition be led again. */
    public CompletionStage<ChangeReply> releasePartition(ReleasePartitionRequest request) {
        return calls.change(request, AdminServiceBlockingStub::releasePartition);
    }

    // ---- checkpoints

    /**
     * The checkpoint of a partition; empty if it has none, or the resource does not exist. Any member or client may read it. The read is strict:
     * it includes every save that was acknowledged before the call, so it fails while there is no quorum.
     *
     * <p>Fails with NOT_FOUND if the resource exists and has no such partition.
     *
     * @since 0.6.0
     */
    public CompletionStage<Optional<byte[]>> readCheckpoint(String resource, int partition) {
        return calls.run(() -> new ReadCheckpointCall(resource, partition, calls.call()).read());
    }

    /**
     * The checkpoints of one resource or of all. A long list is read in pages; it has the offset of the first one, and later ones may be newer.
     * Unless the request is strict, a deposed controller may answer with stale values. It marks them after three heartbeat intervals.
     *
     * @since 0.4.0
     */
    public CompletionStage<ListCheckpointsReply> listCheckpoints(ListCheckpointsRequest request) {
        return calls.run(() ->
                CheckpointPages.read(request, page -> calls.call().ask(stub -> stub.listCheckpoints(page))));
    }

    /**
     * Replaces the checkpoint of a partition. Its resource must be paused, and the partition released.
     *
     * @since 0.4.0
     */
    public CompletionStage<ChangeReply> setCheckpoint(SetCheckpointRequest request) {
        return calls.change(request, AdminServiceBlockingStub::setCheckpoint);
    }

    /**
     * Removes the checkpoints of a partition or a resource. The resource must be paused, and the partitions released.
     *
     * @since 0.4.0
     */
    public CompletionStage<ChangeReply> clearCheckpoints(ClearCheckpointsRequest request) {
        return calls.change(request, AdminServiceBlockingStub::clearCheckpoints);
    }

    // ---- periodic jobs

    /**
     * The periodic jobs of one resource or of all. A long list is read in pages; it has the offset of the first one, and later ones may be newer.
     *
     * @since 0.6.0
     */
    public CompletionStage<ListJobsReply> listJobs(ListJobsRequest request) {
        return calls.run(() -> JobPages.read(request, page -> calls.call().ask(stub -> stub.listJobs(page))));
    }

    /**
     * Runs a periodic job once on its owner, after any run in progress. Completes when the owner has accepted that; {@link #listJobs} shows the
     * outcome. Fails with FAILED_PRECONDITION if the job is paused, dormant or unserved.
     *
     * @since 0.6.0
     */
    public CompletionStage<ChangeReply> runJob(RunJobRequest request) {
        return calls.change(request, AdminServiceBlockingStub::runJob);
    }

    // ---- brokers

    /** All brokers, including fenced ones. */
    public CompletionStage<ListBrokersReply> listBrokers(ListBrokersRequest request) {
        return calls.read(stub -> stub.listBrokers(request));
    }

    /** All brokers, including fenced ones. */
    public CompletionStage<ListBrokersReply> listBrokers() {
        return listBrokers(ListBrokersRequest.getDefaultInstance());
    }

    /** One broker and its partitions. */
    public CompletionStage<DescribeBrokerReply> describeBroker(DescribeBrokerRequest request) {
        return calls.read(stub -> stub.describeBroker(request));
    }

    /** One broker and its partitions. */
    public CompletionStage<DescribeBrokerReply> describeBroker(int id) {
        return describeBroker(DescribeBrokerRequest.newBuilder().setId(id).build());
    }

    /** Fences a broker until an operator unfences it, or removes such a fence. */
    public CompletionStage<ChangeReply> setBrokerFence(SetBrokerFenceRequest request) {
        return calls.change(request, AdminServiceBlockingStub::setBrokerFence);
    }

    /** Fences a broker until it is unfenced in the same way, or removes such a fence. */
    public CompletionStage<ChangeReply> setBrokerFence(int id, boolean fenced, String reason) {
        return setBrokerFence(SetBrokerFenceRequest.newBuilder()
                .setId(id)
                .setFenced(fenced)
                .setReason(reason)
                .build());
    }

    /** For a limited time, lets the controller fence all brokers that look dead, however many they are. */
    public CompletionStage<ChangeReply> liftFencingHold(LiftFencingHoldRequest request) {
        return calls.change(request, AdminServiceBlockingStub::liftFencingHold);
    }

    /** Cordons a broker, so that it keeps its replicas and gets no new ones, or removes the cordon. */
    public CompletionStage<ChangeReply> setBrokerCordon(SetBrokerCordonRequest request) {
        return calls.change(request, AdminServiceBlockingStub::setBrokerCordon);
    }

    /** Cordons a broker, so that it keeps its assignments but receives no new ones, or removes the cordon. */
    public CompletionStage<ChangeReply> setBrokerCordon(int id, boolean cordoned) {
        return setBrokerCordon(SetBrokerCordonRequest.newBuilder()
                .setId(id)
                .setCordoned(cordoned)
                .build());
    }

    /** Overrides a broker's configured rack, tags or capacity for placement. */
    public CompletionStage<ChangeReply> setBrokerTraits(SetBrokerTraitsRequest request) {
        return calls.change(request, AdminServiceBlockingStub::setBrokerTraits);
    }

    /** Lets another storage directory use the id of a broker that was permanently removed. */
    public CompletionStage<ChangeReply> freeBrokerId(FreeBrokerIdRequest request) {
        return calls.change(request, AdminServiceBlockingStub::freeBrokerId);
    }

    /** Whether brokers can be stopped now, all together, without harm; if not, why. */
    public CompletionStage<CanStopReply> canStop(CanStopRequest request) {
        return calls.read(stub -> stub.canStop(request));
    }

    /** Whether a broker can be stopped now safely; if not, why. */
    public CompletionStage<CanStopReply> canStop(int id) {
        return canStop(CanStopRequest.newBuilder().addBrokers(id).build());
    }

    /** Explains a broker's assignments. */
    public CompletionStage<ExplainBrokerReply> explainBroker(ExplainBrokerRequest request) {
        return calls.read(stub -> stub.explainBroker(request));
    }

    // ---- operations

    /** Starts an operation, such as a drain. Completes when it has started; follow it with {@link #listOperations}. */
    public CompletionStage<OperationReply> startOperation(StartOperationRequest request) {
        return calls.change(request, AdminServiceBlockingStub::startOperation);
    }

    /** Starts moving all replicas off a broker, which then stays cordoned. Completes when the drain has started. */
    public CompletionStage<OperationReply> drainBroker(int id) {
        return startOperation(StartOperationRequest.newBuilder()
                .setKind(OperationKind.DRAIN)
                .addBrokers(id)
                .build());
    }

    /** Pauses, resumes or cancels an operation. */
    public CompletionStage<OperationReply> changeOperation(ChangeOperationRequest request) {
        return calls.change(request, AdminServiceBlockingStub::changeOperation);
    }

    /** Operations in progress, and the most recently finished ones. */
    public CompletionStage<ListOperationsReply> listOperations(ListOperationsRequest request) {
        return calls.read(stub -> stub.listOperations(request));
    }

    /** Operations in progress and the most recently finished ones. */
    public CompletionStage<ListOperationsReply> listOperations() {
        return listOperations(ListOperationsRequest.getDefaultInstance());
    }

    /**
     * Predicts the result of changes and failures: replicas that move, and the load of each broker before and after. Nothing is changed.
     * Fails if the changes would be rejected.
     */
    public CompletionStage<ForecastReply> forecast(ForecastRequest request) {
        return calls.read(stub -> stub.forecast(request));
    }

    /**
     * Applies a plan (a forecast of one change, of any age) if the predicted result is unchanged. Otherwise it fails with
     * FAILED_PRECONDITION and the difference, and nothing is changed.
     *
     * @param plan a reply of {@link #forecast}; INVALID_ARGUMENT if it assumed a loss, a new broker or several changes
     * @param options of the change; the forecast's options are ignored
     */
    public CompletionStage<AppliedPlan> applyPlan(ForecastReply plan, ChangeOptions options) {
        return calls.run(() -> calls.plan(plan).apply(calls.by(options)));
    }

    /** Fails as {@link #applyPlan} would, and changes nothing. Returns the plan as of now. */
    public CompletionStage<ForecastReply> checkPlan(ForecastReply plan) {
        return calls.run(() -> calls.plan(plan).check());
    }

    /**
     * Estimates the past effect of other settings on outages of brokers, moves of replicas, and time without a leader. The
     * controller replays its log. Nothing is changed. The reply lists the limits of the estimate.
     */
    public CompletionStage<ReplayHistoryReply> replayHistory(ReplayHistoryRequest request) {
        return calls.read(stub -> stub.replayHistory(request));
    }

    /** Pauses or resumes balancing. Lost replicas are still replaced. */
    public CompletionStage<ChangeReply> pauseBalance(PauseBalanceRequest request) {
        return calls.change(request, AdminServiceBlockingStub::pauseBalance);
    }

    /** The state of balancing, and the remaining imbalance. */
    public CompletionStage<DescribeBalanceReply> describeBalance(DescribeBalanceRequest request) {
        return calls.read(stub -> stub.describeBalance(request));
    }

    /** The settings of the cluster: their effective values, their sources, and who set them. */
    public CompletionStage<ListSettingsReply> listSettings(ListSettingsRequest request) {
        return calls.read(stub -> stub.listSettings(request));
    }

    /** Changes settings of the cluster, atomically. They take effect immediately, without a restart. */
    public CompletionStage<ChangeReply> setSettings(SetSettingsRequest request) {
        return calls.change(request, AdminServiceBlockingStub::setSettings);
    }

    /** The format level of the metadata log, the features of each level, and the versions of all nodes. */
    public CompletionStage<DescribeFeaturesReply> describeFeatures(DescribeFeaturesRequest request) {
        return calls.read(stub -> stub.describeFeatures(request));
    }

    /** Finalizes a format level. Fails with FAILED_PRECONDITION while a node cannot read it. This cannot be undone. */
    public CompletionStage<ChangeReply> finalizeFeatures(FinalizeFeaturesRequest request) {
        return calls.change(request, AdminServiceBlockingStub::finalizeFeatures);
    }

    /** Certificates that are refused although they are still valid. */
    public CompletionStage<ListRevocationsReply> listRevocations(ListRevocationsRequest request) {
        return calls.read(stub -> stub.listRevocations(request));
    }

    /** Revokes certificates on all nodes, or removes a revocation. */
    public CompletionStage<ChangeReply> setRevocation(SetRevocationRequest request) {
        return calls.change(request, AdminServiceBlockingStub::setRevocation);
    }

    // ---- the cluster

    /** A summary of the cluster. Cheap enough to poll every second, however many partitions there are. */
    public CompletionStage<ClusterStatus> describeStatus() {
        return calls.read(stub -> status(stub).describeStatus(DescribeStatusRequest.getDefaultInstance()));
    }

    /** The newest changes from an offset on, from the controller's memory. If the reply begins later, {@link #readHistory} has the rest. */
    public CompletionStage<ReadHistoryReply> readRecentHistory(ReadHistoryRequest request) {
        return calls.read(stub -> status(stub).readRecentHistory(request));
    }

    /**
     * Queries the status of each node. Needs no controller. A node that does not respond within three seconds is listed with the reason; many such
     * nodes make this take longer than the timeout.
     */
    public CompletionStage<NodeList> listNodes() {
        return calls.run(survey::inspectAll);
    }

    CompletionStage<NodeStatus> inspectNode(String listener) {
        return calls.run(() -> survey.inspectOne(listener));
    }

    /** The settings, metrics and threads of the node with this gRPC listener, "host:port". With TLS, for operators only. */
    public CompletionStage<NodeDump> dumpNode(String listener) {
        return calls.run(() -> survey.dump(listener));
    }

    /** The voters and the metadata log. */
    public CompletionStage<DescribeQuorumReply> describeQuorum(DescribeQuorumRequest request) {
        return calls.read(stub -> stub.describeQuorum(request));
    }

    /** The voters and the metadata log. */
    public CompletionStage<DescribeQuorumReply> describeQuorum() {
        return describeQuorum(DescribeQuorumRequest.getDefaultInstance());
    }

    /**
     * Adds a voter to the quorum, removes one, or replaces one by another. Completes when that is committed; a new voter first catches up.
     * Only one change can be in progress.
     */
    public CompletionStage<ChangeReply> changeVoters(ChangeVotersRequest request) {
        return calls.change(request, AdminServiceBlockingStub::changeVoters);
    }

    /** Cancels a stalled voter change, for example because the new voter does not catch up. */
    public CompletionStage<ChangeReply> cancelVoterChange(CancelVoterChangeRequest request) {
        return calls.read(stub -> stub.cancelVoterChange(request));
    }

    /**
     * Transfers leadership of the quorum, and with it the role of the controller, to the given voter or else to the most up-to-date one. The
     * reply names the new leader. A transfer to the current leader changes nothing. Fails with NOT_FOUND if the target is not a voter, and with
     * FAILED_PRECONDITION if it is down or behind.
     */
    public CompletionStage<ChangeReply> transferController(TransferControllerRequest request) {
        return calls.read(stub -> stub.transferController(request));
    }

    /**
     * The controller's decisions with their causes, oldest first. The history may be long, so it arrives in pieces.
     *
     * @param out receives each piece as it arrives, on one thread; an exception cancels the call
     * @return completes after the last piece; fails if the reply was interrupted
     */
    public CompletionStage<@Nullable Void> readHistory(ReadHistoryRequest request, Consumer<ReadHistoryReply> out) {
        String advice = "It may still be searching a long history"
                + (request.getStrict() ? ", or be unable to reach a majority of the voters" : "")
                + ". Narrow the search with --since, or try a longer --timeout.";
        return calls.stream(
                call -> call.advisingOnTimeout(advice), (stub, pieces) -> stub.readHistory(request, pieces), out);
    }

    /**
     * Saves the state of the cluster in a new file, for {@code muster backup verify} and {@code muster storage restore}. Every change that was
     * acknowledged before this call is in it. It holds no keys and no certificates, and no data of the application.
     *
     * <p>If no controller is possible because the files of running voters were deleted, it saves the newest state in their memory, and logs a
     * warning. The last changes may then be missing, if the last controller's process has ended.
     *
     * @return the number of batches that it holds
     */
    public CompletionStage<Long> backup(Path file) {
        return backup(file, warning -> SafeLogger.of(MusterAdmin.class).warn("{}", warning));
    }

    /**
     * Like {@link #backup(Path)}, but passes that warning to {@code warnings}.
     *
     * @since 0.7.0
     */
    public CompletionStage<Long> backup(Path file, Consumer<String> warnings) {
        return calls.run(() -> new BackupCall(calls::call, survivors).save(file, warnings));
    }

    // ---- internals

    private static StatusServiceGrpc.StatusServiceBlockingStub status(AdminServiceBlockingStub controller) {
        return StatusServiceGrpc.newBlockingStub(controller.getChannel())
                .withDeadline(controller.getCallOptions().getDeadline());
    }

    /**
     * Cancels all running calls. They and all later ones fail with a {@link MusterException}. Retry a change whose outcome is unknown on another
     * client: a closed one rejects it without knowing whether it was applied.
     */
    @Override
    public void close() {
        calls.close();
    }
}
