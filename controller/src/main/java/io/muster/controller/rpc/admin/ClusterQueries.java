package io.muster.controller.rpc.admin;

import io.grpc.stub.StreamObserver;
import io.muster.controller.decide.DecisionContext;
import io.muster.controller.decide.FencingHold;
import io.muster.controller.decide.cluster.ClusterSoftware;
import io.muster.controller.duties.DutySettings;
import io.muster.controller.explain.BlockedPartitions;
import io.muster.controller.forecast.Forecast;
import io.muster.controller.observed.Observation;
import io.muster.controller.placement.election.DormantSlots;
import io.muster.controller.rpc.View;
import io.muster.controller.runtime.ControllerRuntime;
import io.muster.error.ErrorCode;
import io.muster.error.MusterException;
import io.muster.log.v1.OperationRecord;
import io.muster.rpc.v1.DescribeBalanceReply;
import io.muster.rpc.v1.DescribeBalanceRequest;
import io.muster.rpc.v1.DescribeFeaturesReply;
import io.muster.rpc.v1.DescribeFeaturesRequest;
import io.muster.rpc.v1.DescribeQuorumReply;
import io.muster.rpc.v1.DescribeQuorumRequest;
import io.muster.rpc.v1.ForecastReply;
import io.muster.rpc.v1.ForecastRequest;
import io.muster.rpc.v1.ListOperationsReply;
import io.muster.rpc.v1.ListOperationsRequest;
import io.muster.rpc.v1.ListRevocationsReply;
import io.muster.rpc.v1.ListRevocationsRequest;
import io.muster.rpc.v1.ListSettingsReply;
import io.muster.rpc.v1.ListSettingsRequest;
import java.util.List;
import java.util.OptionalLong;
import java.util.function.BooleanSupplier;
import java.util.function.LongSupplier;

/** Answers queries about the quorum, settings, operations and balancing. Thread-safe. */
final class ClusterQueries {
    private final ControllerRuntime controller;
    private final AdminReads reads;
    private final OtherNodes others;
    private final LongSupplier nanoClock;

    ClusterQueries(ControllerRuntime controller, AdminReads reads, OtherNodes others, LongSupplier nanoClock) {
        this.controller = controller;
        this.reads = reads;
        this.others = others;
        this.nanoClock = nanoClock;
    }

    void describeQuorum(DescribeQuorumRequest request, StreamObserver<DescribeQuorumReply> reply) {
        OptionalLong ageMs =
                request.getAllowRecentConfirmation() ? controller.confirmationAgeMs() : OptionalLong.empty();
        reads.read(request.getStrict() && ageMs.isEmpty(), reply, image -> {
            List<Integer> stalled = controller.stalledVoters(nanoClock.getAsLong());
            DescribeQuorumReply.Builder quorum =
                    View.quorum(image, controller.log().replication(), stalled).toBuilder();
            ageMs.ifPresent(quorum::setConfirmationAgeMs);
            return quorum.addAllDifferences(others.differences()).build();
        });
    }

    void describeFeatures(DescribeFeaturesRequest request, StreamObserver<DescribeFeaturesReply> reply) {
        reads.answerSlowly(
                request.getStrict(),
                reply,
                image -> FeaturesView.of(
                        image, software(), broker -> controller.liveness().view(broker, nanoClock.getAsLong())));
    }

    /** Asks the voters which levels they can read. Blocks. */
    ClusterSoftware software() {
        return new ClusterSoftware(reads.voters(), others.voters());
    }

    void listRevocations(ListRevocationsRequest request, StreamObserver<ListRevocationsReply> reply) {
        reads.read(
                request.getStrict(),
                reply,
                image -> ListRevocationsReply.newBuilder()
                        .addAllRevocations(image.revocations().all())
                        .setOffset(image.nextOffset())
                        .build());
    }

    void listOperations(ListOperationsRequest request, StreamObserver<ListOperationsReply> reply) {
        reads.read(request.getStrict(), reply, image -> {
            DecisionContext context = reads.context(image);
            ListOperationsReply.Builder list = ListOperationsReply.newBuilder().setOffset(image.nextOffset());
            for (OperationRecord operation : image.operations().all()) {
                if (!request.hasId() || request.getId() == operation.getOperationId()) {
                    list.addOperations(View.operation(controller.observe(image), operation, context));
                }
            }
            if (request.hasId() && list.getOperationsCount() == 0) {
                throw new MusterException(
                        ErrorCode.NOT_FOUND,
                        "There is no operation " + request.getId()
                                + "; 'muster operations list' shows all that are known.");
            }
            return list.build();
        });
    }

    void listSettings(ListSettingsRequest request, StreamObserver<ListSettingsReply> reply) {
        reads.read(
                request.getStrict(),
                reply,
                image -> SettingsView.of(image, controller.settings().node(), request));
    }

    void forecast(ForecastRequest request, StreamObserver<ForecastReply> reply) {
        BooleanSupplier isLate = reads.isLate(reply);
        reads.withImage(
                request.getStrict(),
                reply,
                before -> reads.withVoters(
                        Forecast.nodesTakenAway(request, before),
                        reply,
                        voters -> reads.answerSlowly(
                                false,
                                reply,
                                image -> Forecast.of(
                                        image,
                                        voters,
                                        reads.context(image),
                                        controller.settings().node(),
                                        request,
                                        isLate))));
    }

    void describeBalance(DescribeBalanceRequest request, StreamObserver<DescribeBalanceReply> reply) {
        DutySettings duties = controller.settings().duties();
        reads.answerSlowly(request.getStrict(), reply, image -> {
            Observation observation = controller.observe(image);
            DecisionContext context = controller.context(observation);
            FencingHold hold = context.hold();
            int changes = duties.balance().decide(image, context).reply().apply(image.nextOffset());
            return DescribeBalanceReply.newBuilder()
                    .setPausedMs(Math.max(0, image.balancePausedUntilMs() - context.clockMs()))
                    .setMoving(image.sets().unsettledCount())
                    .addAllWaiting(hold.isActive() ? List.of(hold.description()) : List.of())
                    .addAllWaiting(BlockedPartitions.describe(image, observation.recentFailures()))
                    .setMovesAtOnce(duties.limits().movesInFlightMax())
                    .setNotPreferred(image.sets().notPreferredCount())
                    .setNotReady(new DormantSlots(image).notReadyCount())
                    .setNextChanges(changes)
                    .setOffset(image.nextOffset())
                    .build();
        });
    }
}
