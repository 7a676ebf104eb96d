package io.muster.client;

import io.grpc.stub.StreamObserver;
import io.muster.client.locate.ControllerCall;
import io.muster.client.locate.KnownCluster;
import io.muster.client.locate.NodeSurvey;
import io.muster.client.transport.Channels;
import io.muster.error.ErrorCode;
import io.muster.error.MusterException;
import io.muster.log.v1.FailurePolicy;
import io.muster.rpc.v1.AdminServiceGrpc.AdminServiceBlockingStub;
import io.muster.rpc.v1.AdminServiceGrpc.AdminServiceStub;
import io.muster.rpc.v1.AlterResourceRequest;
import io.muster.rpc.v1.AppliedPlan;
import io.muster.rpc.v1.CanStopReply;
import io.muster.rpc.v1.CanStopRequest;
import io.muster.rpc.v1.CancelVoterChangeRequest;
import io.muster.rpc.v1.ChangeOperationRequest;
import io.muster.rpc.v1.ChangeOptions;
import io.muster.rpc.v1.ChangeReply;
import io.muster.rpc.v1.ChangeVotersRequest;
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
import io.muster.rpc.v1.OperationReply;
import io.muster.rpc.v1.PauseBalanceRequest;
import io.muster.rpc.v1.ReadHistoryReply;
import io.muster.rpc.v1.ReadHistoryRequest;
import io.muster.rpc.v1.ReassignPartitionRequest;
import io.muster.rpc.v1.ReleasePartitionRequest;
import io.muster.rpc.v1.ReplayHistoryReply;
import io.muster.rpc.v1.ReplayHistoryRequest;
import io.muster.rpc.v1.ResourceInfo;
import io.muster.rpc.v1.SetBrokerCordonRequest;
import io.muster.rpc.v1.SetBrokerFenceRequest;
import io.muster.rpc.v1.SetBrokerTraitsRequest;
import io.muster.rpc.v1.SetRevocationRequest;
import io.muster.rpc.v1.SetSettingsRequest;
import io.muster.rpc.v1.StartOperationRequest;
import io.muster.rpc.v1.StatusServiceGrpc;
import io.muster.rpc.v1.TransferControllerRequest;
import io.muster.task.Threads;
import io.muster.text.OneLine;
import java.nio.file.Path;
import java.time.Duration;
import java.util.Objects;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.ExecutorService;
import java.util.function.BiConsumer;
import java.util.function.BiFunction;
import java.util.function.Consumer;
import java.util.function.Function;
import java.util.function.Supplier;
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
 * <p>Connect it to any nodes. It finds the controller, follows it through elections, and repeats a call if that is
 * safe. Each change has a request id, so it is applied only once, however often it is sent. To repeat a change after a
 * restart of your program, set your own id in {@link ChangeOptions}.
 *
 * <p>If a call fails, its stage completes with a {@link MusterException}. The {@link ErrorCode} says whether the call
 * was refused, may be repeated, or may have been applied. No call takes longer than the timeout; where a reply arrives in
 * pieces, that holds for each piece.
 *
 * <p>Thread-safe. Calls run on the client's own daemon threads. Functions that you add to a stage run there too, and
 * should not block for long.
 */
public final class MusterAdmin implements AdminShortcuts, AutoCloseable {
    /** The default timeout of a call, including elections. */
    public static final Duration DEFAULT_TIMEOUT = Duration.ofSeconds(10);

    private static final int ACTOR_CHARS_MAX = 100;

    private final KnownCluster cluster;
    private final NodeSurvey survey;
    private final Duration timeout;
    private final String actor;
    private final ExecutorService threads;

    /**
     * @param cluster the cluster to ask
     * @param timeout how long each call may take, including elections
     * @param actor who asks, for the cluster's history; used if a request does not name an actor
     */
    private MusterAdmin(KnownCluster cluster, Channels channels, Duration timeout, String actor) {
        this.survey = new NodeSurvey(cluster, channels, timeout);
        this.cluster = cluster;
        this.timeout = timeout;
        this.actor = actor;
        this.threads = Threads.elastic(Threads.numberedDaemons("muster-admin-"));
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

    /** A node calls this too, by its name and parameter types ({@code NodeAdmin}). */
    private static MusterAdmin connect(String nodes, Duration timeout, Channels channels) {
        String user = OneLine.of(System.getProperty("user.name", "unknown"), ACTOR_CHARS_MAX);
        return new MusterAdmin(KnownCluster.of(nodes, channels), channels, timeout, user);
    }

    // ---- resources and partitions

    /**
     * Creates a resource unless it exists. Safe to call from every node at every start.
     *
     * <p>An existing resource stays as it is: operators may have given it more partitions, other replicas, tags or properties. Only if it
     * has fewer partitions than {@code spec}, or another state, ownership or replication, this fails with FAILED_PRECONDITION.
     *
     * <p>A new resource needs as many eligible brokers as it has replicas. While there are fewer, as in a cluster that is starting, this
     * waits. When the timeout expires, it fails with FAILED_PRECONDITION and the number of eligible brokers; nothing was created. Other
     * refusals, such as an invalid name or an exceeded limit, do not wait.
     */
    public CompletionStage<ResourceInfo> ensureResource(String name, ResourceSpec spec) {
        return run(() -> new EnsureResourceCall(name, spec, by(ChangeOptions.getDefaultInstance()), call()).run());
    }

    /**
     * Like {@link #ensureResource(String, ResourceSpec)}, and gives a new resource a failure policy: a release timeout of its own, serving
     * without a quorum, and so on. The policy of an existing resource is not changed.
     */
    public CompletionStage<ResourceInfo> ensureResource(String name, ResourceSpec spec, FailurePolicy failures) {
        return ensureResource(name, spec.failing(spec.failures().toBuilder().mergeFrom(failures)));
    }

    /**
     * Creates a resource; the controller places its partitions. Fails with ALREADY_EXISTS if there is already a
     * resource of that name.
     */
    public CompletionStage<CreateResourceReply> createResource(CreateResourceRequest request) {
        return change(
                request.getOptions(),
                (stub, options) -> PolicyLevel.checked(stub, request.getFailures())
                        .createResource(request.toBuilder().setOptions(options).build()));
    }

    /** Gives a resource more partitions. Those that exist stay as they are. */
    @Override
    public CompletionStage<CreateResourceReply> alterResource(AlterResourceRequest request) {
        return change(
                request.getOptions(),
                (stub, options) -> PolicyLevel.checked(stub, request.getFailures())
                        .alterResource(request.toBuilder().setOptions(options).build()));
    }

    /** Deletes a resource and its partitions. */
    @Override
    public CompletionStage<ChangeReply> deleteResource(DeleteResourceRequest request) {
        return change(
                request.getOptions(),
                (stub, options) -> stub.deleteResource(
                        request.toBuilder().setOptions(options).build()));
    }

    /** All resources. */
    @Override
    public CompletionStage<ListResourcesReply> listResources(ListResourcesRequest request) {
        return read(stub -> stub.listResources(request));
    }

    /** One resource and its partitions. */
    @Override
    public CompletionStage<DescribeResourceReply> describeResource(DescribeResourceRequest request) {
        return read(stub -> stub.describeResource(request));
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
     * @param out receives each piece as it arrives, on one thread; what it throws ends the call
     * @return completes after the last piece; fails if the reply was interrupted
     */
    public CompletionStage<@Nullable Void> listPartitions(
            ListPartitionsRequest request, Consumer<ListPartitionsReply> out) {
        return stream((stub, pieces) -> stub.listPartitions(request, pieces), out);
    }

    /** One partition: its leader and replicas, its ownership mode, and its last changes. */
    @Override
    public CompletionStage<DescribePartitionReply> describePartition(DescribePartitionRequest request) {
        return read(stub -> stub.describePartition(request));
    }

    /** Why a partition is where it is, why not on another broker, and why it does not move. */
    public CompletionStage<ExplainPartitionReply> explainPartition(ExplainPartitionRequest request) {
        return read(stub -> stub.explainPartition(request));
    }

    /** Moves the leadership of a partition to another of its replicas. */
    @Override
    public CompletionStage<ChangeReply> movePartition(MovePartitionRequest request) {
        return change(
                request.getOptions(),
                (stub, options) -> stub.movePartition(
                        request.toBuilder().setOptions(options).build()));
    }

    /** Lets the preferred replica of a partition lead, or one without its data, which is then given up. */
    @Override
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
        return change(
                request.getOptions(),
                (stub, options) ->
                        stub.electLeader(safe.toBuilder().setOptions(options).build()));
    }

    /** Places a partition on given brokers and pins it there, or lets it move again. */
    @Override
    public CompletionStage<ChangeReply> reassignPartition(ReassignPartitionRequest request) {
        return change(
                request.getOptions(),
                (stub, options) -> stub.reassignPartition(
                        request.toBuilder().setOptions(options).build()));
    }

    /** Lets a parked partition be led again. */
    public CompletionStage<ChangeReply> releasePartition(ReleasePartitionRequest request) {
        return change(
                request.getOptions(),
                (stub, options) -> stub.releasePartition(
                        request.toBuilder().setOptions(options).build()));
    }

    // ---- brokers

    /** All brokers, including fenced ones. */
    @Override
    public CompletionStage<ListBrokersReply> listBrokers(ListBrokersRequest request) {
        return read(stub -> stub.listBrokers(request));
    }

    /** One broker and its partitions. */
    @Override
    public CompletionStage<DescribeBrokerReply> describeBroker(DescribeBrokerRequest request) {
        return read(stub -> stub.describeBroker(request));
    }

    /** Fences a broker until an operator unfences it, or removes such a fence. */
    @Override
    public CompletionStage<ChangeReply> setBrokerFence(SetBrokerFenceRequest request) {
        return change(
                request.getOptions(),
                (stub, options) -> stub.setBrokerFence(
                        request.toBuilder().setOptions(options).build()));
    }

    /** For a limited time, lets the controller fence all brokers that look dead, however many they are. */
    public CompletionStage<ChangeReply> liftFencingHold(LiftFencingHoldRequest request) {
        return change(
                request.getOptions(),
                (stub, options) -> stub.liftFencingHold(
                        request.toBuilder().setOptions(options).build()));
    }

    /** Cordons a broker, so that it keeps what it has and gets nothing new, or removes the cordon. */
    @Override
    public CompletionStage<ChangeReply> setBrokerCordon(SetBrokerCordonRequest request) {
        return change(
                request.getOptions(),
                (stub, options) -> stub.setBrokerCordon(
                        request.toBuilder().setOptions(options).build()));
    }

    /** Sets the rack, the tags or the capacity that placement counts with instead of a broker's config. */
    public CompletionStage<ChangeReply> setBrokerTraits(SetBrokerTraitsRequest request) {
        return change(
                request.getOptions(),
                (stub, options) -> stub.setBrokerTraits(
                        request.toBuilder().setOptions(options).build()));
    }

    /** Lets another storage directory use the id of a broker that was removed for good. */
    public CompletionStage<ChangeReply> freeBrokerId(FreeBrokerIdRequest request) {
        return change(
                request.getOptions(),
                (stub, options) -> stub.freeBrokerId(
                        request.toBuilder().setOptions(options).build()));
    }

    /** Whether brokers can be stopped now, all together, without harm; if not, why. */
    @Override
    public CompletionStage<CanStopReply> canStop(CanStopRequest request) {
        return read(stub -> stub.canStop(request));
    }

    /** Why a broker has the work that it has. */
    public CompletionStage<ExplainBrokerReply> explainBroker(ExplainBrokerRequest request) {
        return read(stub -> stub.explainBroker(request));
    }

    // ---- operations

    /** Begins an operation, such as a drain. Completes when it has begun; follow it with {@link #listOperations}. */
    @Override
    public CompletionStage<OperationReply> startOperation(StartOperationRequest request) {
        return change(
                request.getOptions(),
                (stub, options) -> stub.startOperation(
                        request.toBuilder().setOptions(options).build()));
    }

    /** Pauses, resumes or cancels an operation. */
    public CompletionStage<OperationReply> changeOperation(ChangeOperationRequest request) {
        return change(
                request.getOptions(),
                (stub, options) -> stub.changeOperation(
                        request.toBuilder().setOptions(options).build()));
    }

    /** Operations that go on, with their progress, and the last ones that have ended. */
    @Override
    public CompletionStage<ListOperationsReply> listOperations(ListOperationsRequest request) {
        return read(stub -> stub.listOperations(request));
    }

    /**
     * What would come of changes and losses: replicas that move, and the load of each broker before and after. Nothing is changed.
     * Fails as the changes themselves would be refused.
     */
    public CompletionStage<ForecastReply> forecast(ForecastRequest request) {
        return read(stub -> stub.forecast(request));
    }

    /**
     * Carries out a plan: a forecast of one change, however old, if the same would still come of it. Otherwise it fails with
     * FAILED_PRECONDITION and the difference, and nothing is changed.
     *
     * @param plan what {@link #forecast} answered; INVALID_ARGUMENT if that supposed a loss, a new broker or several changes
     * @param options of the change; those that it was forecast with do not count
     */
    public CompletionStage<AppliedPlan> applyPlan(ForecastReply plan, ChangeOptions options) {
        return run(() -> new PlanRun(plan, cluster, timeout).apply(by(options)));
    }

    /** Fails as {@link #applyPlan} would, and changes nothing. Returns the plan as of now. */
    public CompletionStage<ForecastReply> checkPlan(ForecastReply plan) {
        return run(() -> new PlanRun(plan, cluster, timeout).check());
    }

    /**
     * What would have been different in the past with other settings: outages of brokers, moves of replicas, and time without a leader. The
     * controller replays its log. Nothing is changed. The reply says what the log cannot tell.
     */
    public CompletionStage<ReplayHistoryReply> replayHistory(ReplayHistoryRequest request) {
        return read(stub -> stub.replayHistory(request));
    }

    /** Pauses the moves that only even out the load, or lets them go on. Lost replicas are replaced all the same. */
    public CompletionStage<ChangeReply> pauseBalance(PauseBalanceRequest request) {
        return change(
                request.getOptions(),
                (stub, options) -> stub.pauseBalance(
                        request.toBuilder().setOptions(options).build()));
    }

    /** What balance is doing, and whether anything is left to even out. */
    public CompletionStage<DescribeBalanceReply> describeBalance(DescribeBalanceRequest request) {
        return read(stub -> stub.describeBalance(request));
    }

    /** The settings of the cluster: the values in force, where they come from, and who set them. */
    public CompletionStage<ListSettingsReply> listSettings(ListSettingsRequest request) {
        return read(stub -> stub.listSettings(request));
    }

    /** Changes settings of the cluster, all or none. They are in force at once, without a restart. */
    public CompletionStage<ChangeReply> setSettings(SetSettingsRequest request) {
        return change(
                request.getOptions(),
                (stub, options) ->
                        stub.setSettings(request.toBuilder().setOptions(options).build()));
    }

    /** The format level of the metadata log, what each level brings, and the versions of all nodes. */
    public CompletionStage<DescribeFeaturesReply> describeFeatures(DescribeFeaturesRequest request) {
        return read(stub -> stub.describeFeatures(request));
    }

    /** Puts a format level in force. Fails with FAILED_PRECONDITION while a node cannot read it. There is no way back. */
    public CompletionStage<ChangeReply> finalizeFeatures(FinalizeFeaturesRequest request) {
        return change(
                request.getOptions(),
                (stub, options) -> stub.finalizeFeatures(
                        request.toBuilder().setOptions(options).build()));
    }

    /** Certificates that are refused although they are still valid. */
    public CompletionStage<ListRevocationsReply> listRevocations(ListRevocationsRequest request) {
        return read(stub -> stub.listRevocations(request));
    }

    /** Revokes certificates on all nodes, or lets them count again. */
    public CompletionStage<ChangeReply> setRevocation(SetRevocationRequest request) {
        return change(
                request.getOptions(),
                (stub, options) -> stub.setRevocation(
                        request.toBuilder().setOptions(options).build()));
    }

    // ---- the cluster

    /** The cluster at a glance. Cheap enough to be asked every second, however many partitions there are. */
    public CompletionStage<ClusterStatus> describeStatus() {
        return read(stub -> status(stub).describeStatus(DescribeStatusRequest.getDefaultInstance()));
    }

    /** The newest changes from an offset on, from the controller's memory. If the reply begins later, {@link #readHistory} has the rest. */
    public CompletionStage<ReadHistoryReply> readRecentHistory(ReadHistoryRequest request) {
        return read(stub -> status(stub).readRecentHistory(request));
    }

    /**
     * Asks each node how it is. Needs no controller. A node that gives no answer within three seconds is listed with the reason; many such
     * nodes make this take longer than the timeout.
     */
    public CompletionStage<NodeList> listNodes() {
        return run(survey::inspectAll);
    }

    /** The settings, metrics and threads of the node with this gRPC listener, "host:port". With TLS, for operators only. */
    public CompletionStage<NodeDump> dumpNode(String listener) {
        return run(() -> survey.dump(listener));
    }

    /** The voters and the metadata log. */
    @Override
    public CompletionStage<DescribeQuorumReply> describeQuorum(DescribeQuorumRequest request) {
        return read(stub -> stub.describeQuorum(request));
    }

    /**
     * Adds a voter to the quorum, removes one, or replaces one by another. Completes when that is committed; a new voter first catches up.
     * Only one change goes on at a time.
     */
    public CompletionStage<ChangeReply> changeVoters(ChangeVotersRequest request) {
        return change(
                request.getOptions(),
                (stub, options) -> stub.changeVoters(
                        request.toBuilder().setOptions(options).build()));
    }

    /** Ends a change of the voters that does not get on, for example because the new voter does not catch up. */
    public CompletionStage<ChangeReply> cancelVoterChange(CancelVoterChangeRequest request) {
        return read(stub -> stub.cancelVoterChange(request));
    }

    /** Hands the leadership of the quorum, and with it the role of the controller, to another voter. */
    public CompletionStage<ChangeReply> transferController(TransferControllerRequest request) {
        return read(stub -> stub.transferController(request));
    }

    /**
     * The controller's decisions with their causes, oldest first. The history may be long, so it arrives in pieces.
     *
     * @param out receives each piece as it arrives, on one thread; what it throws ends the call
     * @return completes after the last piece; fails if the reply was interrupted
     */
    public CompletionStage<@Nullable Void> readHistory(ReadHistoryRequest request, Consumer<ReadHistoryReply> out) {
        return stream((stub, pieces) -> stub.readHistory(request, pieces), out);
    }

    /**
     * Saves the state of the cluster in a new file, for {@code muster backup verify} and {@code muster storage restore}. Every change that was
     * acknowledged before this call is in it. It holds no keys and no certificates, and no data of the application.
     *
     * @return the number of batches that it holds
     */
    public CompletionStage<Long> backup(Path file) {
        return run(() -> new BackupCall(this::call).save(file));
    }

    // ---- internals

    private static StatusServiceGrpc.StatusServiceBlockingStub status(AdminServiceBlockingStub controller) {
        return StatusServiceGrpc.newBlockingStub(controller.getChannel())
                .withDeadline(controller.getCallOptions().getDeadline());
    }

    private <T> CompletionStage<T> read(Function<AdminServiceBlockingStub, T> question) {
        return run(() -> call().ask(question));
    }

    private <T> CompletionStage<@Nullable Void> stream(
            BiConsumer<AdminServiceStub, StreamObserver<T>> question, Consumer<T> out) {
        return CompletableFuture.runAsync(() -> call().stream(question, out), threads);
    }

    private <T> CompletionStage<T> change(
            ChangeOptions options, BiFunction<AdminServiceBlockingStub, ChangeOptions, T> change) {
        return run(() -> call().change(by(options), change));
    }

    private <T> CompletionStage<T> run(Supplier<T> work) {
        return CompletableFuture.supplyAsync(() -> Objects.requireNonNull(work.get()), threads);
    }

    private ControllerCall call() {
        return new ControllerCall(cluster, timeout);
    }

    private ChangeOptions by(ChangeOptions options) {
        return options.getActor().isEmpty()
                ? options.toBuilder().setActor(actor).build()
                : options;
    }

    /** Cancels all running calls. */
    @Override
    public void close() {
        cluster.close();
        threads.shutdownNow();
    }
}
