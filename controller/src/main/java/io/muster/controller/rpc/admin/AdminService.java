package io.muster.controller.rpc.admin;

import io.grpc.stub.StreamObserver;
import io.muster.config.SecurityKeys;
import io.muster.config.SharedIdentity;
import io.muster.controller.decide.balance.PauseBalance;
import io.muster.controller.decide.checkpoint.ClearCheckpoints;
import io.muster.controller.decide.checkpoint.SetCheckpoint;
import io.muster.controller.decide.cluster.FinalizeLevel;
import io.muster.controller.decide.cluster.LiftHold;
import io.muster.controller.decide.cluster.SetRevocation;
import io.muster.controller.decide.cluster.SetSettings;
import io.muster.controller.decide.handover.MoveLeader;
import io.muster.controller.decide.handover.ReassignPartition;
import io.muster.controller.decide.membership.AssignNodeId;
import io.muster.controller.decide.membership.SetFence;
import io.muster.controller.decide.operation.ChangeOperation;
import io.muster.controller.decide.operation.FreeBrokerId;
import io.muster.controller.decide.operation.SetCordon;
import io.muster.controller.decide.operation.SetTraits;
import io.muster.controller.decide.operation.StartOperation;
import io.muster.controller.decide.request.AdminChange;
import io.muster.controller.decide.resource.AlterResource;
import io.muster.controller.decide.resource.CreateResource;
import io.muster.controller.decide.resource.DeleteResource;
import io.muster.controller.decide.suspicion.ReleasePartition;
import io.muster.controller.rpc.Replies;
import io.muster.controller.runtime.ControllerRuntime;
import io.muster.metadata.log.VoterSeat;
import io.muster.rpc.v1.AdminServiceGrpc;
import io.muster.rpc.v1.AlterResourceRequest;
import io.muster.rpc.v1.AssignNodeIdReply;
import io.muster.rpc.v1.AssignNodeIdRequest;
import io.muster.rpc.v1.CanStopReply;
import io.muster.rpc.v1.CanStopRequest;
import io.muster.rpc.v1.CancelVoterChangeRequest;
import io.muster.rpc.v1.ChangeOperationRequest;
import io.muster.rpc.v1.ChangeReply;
import io.muster.rpc.v1.ChangeVotersRequest;
import io.muster.rpc.v1.ClearCheckpointsRequest;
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
import io.muster.rpc.v1.ElectLeaderRequest;
import io.muster.rpc.v1.EnsureResourcesReply;
import io.muster.rpc.v1.EnsureResourcesRequest;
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
import io.muster.rpc.v1.OperationReply;
import io.muster.rpc.v1.PauseBalanceRequest;
import io.muster.rpc.v1.ReadHistoryReply;
import io.muster.rpc.v1.ReadHistoryRequest;
import io.muster.rpc.v1.ReassignPartitionRequest;
import io.muster.rpc.v1.ReleasePartitionRequest;
import io.muster.rpc.v1.ReplayHistoryReply;
import io.muster.rpc.v1.ReplayHistoryRequest;
import io.muster.rpc.v1.RunJobRequest;
import io.muster.rpc.v1.SetBrokerCordonRequest;
import io.muster.rpc.v1.SetBrokerFenceRequest;
import io.muster.rpc.v1.SetBrokerTraitsRequest;
import io.muster.rpc.v1.SetCheckpointRequest;
import io.muster.rpc.v1.SetRevocationRequest;
import io.muster.rpc.v1.SetSettingsRequest;
import io.muster.rpc.v1.StartOperationRequest;
import io.muster.rpc.v1.TransferControllerRequest;
import java.util.Optional;
import java.util.Set;
import java.util.function.LongSupplier;
import java.util.function.Predicate;
import java.util.stream.Collectors;

/**
 * The admin API. Served by the controller only: other voters refuse with NOT_CONTROLLER and say where it is. Reads come
 * from the committed image. Thread-safe.
 */
public final class AdminService extends AdminServiceGrpc.AdminServiceImplBase {
    private final ControllerRuntime controller;
    private final AdminChanges changes;
    private final AdminReads reads;
    private final BrokerQueries brokers;
    private final ResourceQueries resources;
    private final HistoryQueries history;
    private final ClusterQueries cluster;
    private final JobHandler jobs;
    private final EnsureHandler ensuring;
    private final VoterChangeHandler voters;
    private final ControllerTransfer transfer;
    private final LeaseReach leaseReach;
    private final Predicate<String> isSharedSerial;

    /** For a node without TLS. */
    public AdminService(ControllerRuntime controller, LongSupplier nanoClock, OtherNodes others) {
        this(controller, nanoClock, others, new StatusSummary(controller, nanoClock), subject -> false);
    }

    /**
     * @param nanoClock the clock that the controller was given
     * @param others queries other nodes
     * @param summary has the changes that the history on disk may have lost
     * @param isSharedSerial tests for the serial number of the shared certificate that this node uses
     */
    public AdminService(
            ControllerRuntime controller,
            LongSupplier nanoClock,
            OtherNodes others,
            StatusSummary summary,
            Predicate<String> isSharedSerial) {
        this.isSharedSerial = isSharedSerial;
        Replies replies = new Replies(controller);
        this.controller = controller;
        this.changes = new AdminChanges(controller, replies);
        this.reads = new AdminReads(controller, nanoClock, replies);
        this.brokers = new BrokerQueries(controller, reads);
        this.resources = new ResourceQueries(controller, reads, summary);
        this.history = new HistoryQueries(controller, reads, replies, summary);
        this.cluster = new ClusterQueries(controller, reads, others, nanoClock);
        this.jobs = new JobHandler(controller, reads, changes);
        this.transfer = new ControllerTransfer(controller, reads, replies);
        this.ensuring = new EnsureHandler(controller, reads, changes, replies);
        this.leaseReach = new LeaseReach(controller, others);
        this.voters = new VoterChangeHandler(controller, others, leaseReach, changes, replies);
    }

    AdminReads reads() {
        return reads;
    }

    // ---- changes

    @Override
    public void createResource(CreateResourceRequest request, StreamObserver<CreateResourceReply> reply) {
        changes.change(
                new AdminChange<>(new CreateResource(request), request.getOptions(), CreateResourceReply.class), reply);
    }

    @Override
    public void ensureResources(EnsureResourcesRequest request, StreamObserver<EnsureResourcesReply> reply) {
        ensuring.ensure(request, reply);
    }

    @Override
    public void alterResource(AlterResourceRequest request, StreamObserver<CreateResourceReply> reply) {
        reads.withImage(false, reply, image -> {
            NodeRights.check(request, image, controller.settings().node());
            changes.change(
                    new AdminChange<>(AlterResource.of(request), request.getOptions(), CreateResourceReply.class),
                    reply);
        });
    }

    @Override
    public void deleteResource(DeleteResourceRequest request, StreamObserver<ChangeReply> reply) {
        reads.withImage(false, reply, image -> {
            NodeRights.checkManagesResources(image, controller.settings().node());
            changes.change(new DeleteResource(request), request.getOptions(), reply);
        });
    }

    @Override
    public void movePartition(MovePartitionRequest request, StreamObserver<ChangeReply> reply) {
        changes.change(new MoveLeader(request), request.getOptions(), reply);
    }

    @Override
    public void electLeader(ElectLeaderRequest request, StreamObserver<ChangeReply> reply) {
        changes.change(controller.election(request), request.getOptions(), reply);
    }

    @Override
    public void reassignPartition(ReassignPartitionRequest request, StreamObserver<ChangeReply> reply) {
        changes.change(new ReassignPartition(request), request.getOptions(), reply);
    }

    @Override
    public void releasePartition(ReleasePartitionRequest request, StreamObserver<ChangeReply> reply) {
        changes.change(new ReleasePartition(request), request.getOptions(), reply);
    }

    @Override
    public void listCheckpoints(ListCheckpointsRequest request, StreamObserver<ListCheckpointsReply> reply) {
        resources.listCheckpoints(request, reply);
    }

    @Override
    public void setCheckpoint(SetCheckpointRequest request, StreamObserver<ChangeReply> reply) {
        changes.change(new SetCheckpoint(request), request.getOptions(), reply);
    }

    @Override
    public void clearCheckpoints(ClearCheckpointsRequest request, StreamObserver<ChangeReply> reply) {
        changes.change(new ClearCheckpoints(request), request.getOptions(), reply);
    }

    @Override
    public void listJobs(ListJobsRequest request, StreamObserver<ListJobsReply> reply) {
        jobs.list(request, reply);
    }

    @Override
    public void runJob(RunJobRequest request, StreamObserver<ChangeReply> reply) {
        jobs.run(request, reply);
    }

    @Override
    public void setBrokerFence(SetBrokerFenceRequest request, StreamObserver<ChangeReply> reply) {
        changes.change(new SetFence(request), request.getOptions(), reply);
    }

    @Override
    public void liftFencingHold(LiftFencingHoldRequest request, StreamObserver<ChangeReply> reply) {
        changes.change(new LiftHold(request), request.getOptions(), reply);
    }

    @Override
    public void setBrokerCordon(SetBrokerCordonRequest asked, StreamObserver<ChangeReply> reply) {
        var request = asked.toBuilder()
                .setOptions(NodeRights.ofCaller(asked.getOptions()))
                .build();
        reads.withImage(false, reply, image -> {
            NodeRights.check(request);
            changes.change(new SetCordon(request), request.getOptions(), reply);
        });
    }

    @Override
    public void setBrokerTraits(SetBrokerTraitsRequest request, StreamObserver<ChangeReply> reply) {
        changes.change(new SetTraits(request), request.getOptions(), reply);
    }

    @Override
    public void assignNodeId(AssignNodeIdRequest request, StreamObserver<AssignNodeIdReply> reply) {
        Set<Integer> taken =
                controller.log().seats().stream().map(VoterSeat::nodeId).collect(Collectors.toSet());
        changes.change(
                new AdminChange<>(new AssignNodeId(request, taken), request.getOptions(), AssignNodeIdReply.class),
                reply);
    }

    @Override
    public void freeBrokerId(FreeBrokerIdRequest request, StreamObserver<ChangeReply> reply) {
        changes.change(new FreeBrokerId(request), request.getOptions(), reply);
    }

    @Override
    public void startOperation(StartOperationRequest asked, StreamObserver<OperationReply> reply) {
        var request = asked.toBuilder()
                .setOptions(NodeRights.ofCaller(asked.getOptions()))
                .build();
        reads.withImage(false, reply, image -> {
            NodeRights.check(request);
            reads.withVoters(
                    StartOperation.nodesTakenAway(request, image),
                    reply,
                    now -> changes.change(
                            new AdminChange<>(
                                    new StartOperation(request, now), request.getOptions(), OperationReply.class),
                            reply));
        });
    }

    @Override
    public void changeOperation(ChangeOperationRequest asked, StreamObserver<OperationReply> reply) {
        var request = asked.toBuilder()
                .setOptions(NodeRights.ofCaller(asked.getOptions()))
                .build();
        reads.withImage(false, reply, image -> {
            NodeRights.check(request, image);
            changes.change(
                    new AdminChange<>(new ChangeOperation(request), request.getOptions(), OperationReply.class), reply);
        });
    }

    @Override
    public void pauseBalance(PauseBalanceRequest request, StreamObserver<ChangeReply> reply) {
        changes.change(new PauseBalance(request), request.getOptions(), reply);
    }

    @Override
    public void setSettings(SetSettingsRequest request, StreamObserver<ChangeReply> reply) {
        changes.change(new SetSettings(request, controller.settings().node()), request.getOptions(), reply);
    }

    @Override
    public void finalizeFeatures(FinalizeFeaturesRequest request, StreamObserver<ChangeReply> reply) {
        reads.blockingChange(reply, image -> {
            FinalizeLevel change = new FinalizeLevel(request, cluster.software());
            changes.change(change, request.getOptions(), reply);
        });
    }

    @Override
    public void changeVoters(ChangeVotersRequest request, StreamObserver<ChangeReply> reply) {
        reads.blockingChange(reply, image -> voters.change(request, image, reply));
    }

    @Override
    public void cancelVoterChange(CancelVoterChangeRequest request, StreamObserver<ChangeReply> reply) {
        reads.blockingChange(reply, image -> voters.cancel(request, reply));
    }

    @Override
    public void transferController(TransferControllerRequest request, StreamObserver<ChangeReply> reply) {
        reads.blockingChange(reply, image -> transfer.transfer(request, reply));
    }

    @Override
    public void setRevocation(SetRevocationRequest request, StreamObserver<ChangeReply> reply) {
        reads.withImage(false, reply, image -> {
            Optional<SharedIdentity> shared = controller.settings().node().find(SecurityKeys.SHARED_IDENTITY);
            shared.ifPresent(identity -> SetRevocation.checkSpares(request, identity, isSharedSerial));
            reads.withVoters(
                    SetRevocation.nodesTakenAway(request, image, reads.voters()),
                    reply,
                    now -> changes.change(
                            new SetRevocation(request, now, shared.isPresent()), request.getOptions(), reply));
        });
    }

    // ---- reads

    @Override
    public void describeFeatures(DescribeFeaturesRequest request, StreamObserver<DescribeFeaturesReply> reply) {
        cluster.describeFeatures(request, reply);
    }

    @Override
    public void listRevocations(ListRevocationsRequest request, StreamObserver<ListRevocationsReply> reply) {
        cluster.listRevocations(request, reply);
    }

    @Override
    public void listSettings(ListSettingsRequest request, StreamObserver<ListSettingsReply> reply) {
        cluster.listSettings(request, reply);
    }

    @Override
    public void describeBalance(DescribeBalanceRequest request, StreamObserver<DescribeBalanceReply> reply) {
        cluster.describeBalance(request, reply);
    }

    @Override
    public void listOperations(ListOperationsRequest request, StreamObserver<ListOperationsReply> reply) {
        cluster.listOperations(request, reply);
    }

    @Override
    public void canStop(CanStopRequest request, StreamObserver<CanStopReply> reply) {
        brokers.canStop(request, reply);
    }

    @Override
    public void forecast(ForecastRequest request, StreamObserver<ForecastReply> reply) {
        cluster.forecast(request, reply);
    }

    @Override
    public void replayHistory(ReplayHistoryRequest request, StreamObserver<ReplayHistoryReply> reply) {
        history.replayHistory(request, reply);
    }

    @Override
    public void explainPartition(ExplainPartitionRequest request, StreamObserver<ExplainPartitionReply> reply) {
        resources.explainPartition(request, reply);
    }

    @Override
    public void explainBroker(ExplainBrokerRequest request, StreamObserver<ExplainBrokerReply> reply) {
        brokers.explainBroker(request, reply);
    }

    @Override
    public void describeQuorum(DescribeQuorumRequest request, StreamObserver<DescribeQuorumReply> reply) {
        cluster.describeQuorum(request, reply);
    }

    @Override
    public void listBrokers(ListBrokersRequest request, StreamObserver<ListBrokersReply> reply) {
        brokers.listBrokers(request, reply);
    }

    @Override
    public void describeBroker(DescribeBrokerRequest request, StreamObserver<DescribeBrokerReply> reply) {
        brokers.describeBroker(request, reply);
    }

    @Override
    public void listResources(ListResourcesRequest request, StreamObserver<ListResourcesReply> reply) {
        resources.listResources(request, reply);
    }

    @Override
    public void describeResource(DescribeResourceRequest request, StreamObserver<DescribeResourceReply> reply) {
        resources.describeResource(request, reply);
    }

    @Override
    public void listPartitions(ListPartitionsRequest request, StreamObserver<ListPartitionsReply> reply) {
        resources.listPartitions(request, reply);
    }

    @Override
    public void describePartition(DescribePartitionRequest request, StreamObserver<DescribePartitionReply> reply) {
        history.describePartition(request, reply);
    }

    @Override
    public void readHistory(ReadHistoryRequest request, StreamObserver<ReadHistoryReply> reply) {
        history.readHistory(request, reply);
    }
}
