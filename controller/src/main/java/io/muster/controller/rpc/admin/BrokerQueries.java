package io.muster.controller.rpc.admin;

import io.grpc.stub.StreamObserver;
import io.muster.controller.decide.KnownBrokers;
import io.muster.controller.decide.operation.StopCheck;
import io.muster.controller.explain.BrokerExplanation;
import io.muster.controller.rpc.View;
import io.muster.controller.runtime.ControllerRuntime;
import io.muster.error.ErrorCode;
import io.muster.error.MusterException;
import io.muster.metadata.image.broker.Broker;
import io.muster.rpc.v1.CanStopReply;
import io.muster.rpc.v1.CanStopRequest;
import io.muster.rpc.v1.DescribeBrokerReply;
import io.muster.rpc.v1.DescribeBrokerRequest;
import io.muster.rpc.v1.ExplainBrokerReply;
import io.muster.rpc.v1.ExplainBrokerRequest;
import io.muster.rpc.v1.ListBrokersReply;
import io.muster.rpc.v1.ListBrokersRequest;
import java.util.List;
import java.util.Set;
import java.util.TreeSet;

/** Answers queries about brokers. Thread-safe. */
final class BrokerQueries {
    private final ControllerRuntime controller;
    private final AdminReads reads;

    BrokerQueries(ControllerRuntime controller, AdminReads reads) {
        this.controller = controller;
        this.reads = reads;
    }

    void listBrokers(ListBrokersRequest request, StreamObserver<ListBrokersReply> reply) {
        reads.read(request.getStrict(), reply, image -> {
            ListBrokersReply.Builder list = ListBrokersReply.newBuilder()
                    .setOffset(image.nextOffset())
                    .addAllRefusedBrokers(controller.observed().refusedBrokers(System.nanoTime()))
                    .setFencingHold(controller.liveness().failures().hold().description());
            Set<Integer> voters = reads.voters();
            image.brokers().forEach(broker -> list.addBrokers(reads.info(image, broker, voters)));
            return list.build();
        });
    }

    void describeBroker(DescribeBrokerRequest request, StreamObserver<DescribeBrokerReply> reply) {
        reads.read(request.getStrict(), reply, image -> {
            AdminReads.checkSize(
                    "Broker " + request.getId(), image.work(request.getId()).replicas());
            Broker broker = KnownBrokers.named(image, request.getId());
            return DescribeBrokerReply.newBuilder()
                    .setBroker(reads.info(image, broker, reads.voters()))
                    .addAllPartitions(View.partitionsOf(controller.observe(image), broker.id()))
                    .addAllElections(new TreeSet<>(broker.entries().keySet()))
                    .build();
        });
    }

    void explainBroker(ExplainBrokerRequest request, StreamObserver<ExplainBrokerReply> reply) {
        reads.read(request.getStrict(), reply, image -> {
            Broker broker = KnownBrokers.named(image, request.getId());
            return ExplainBrokerReply.newBuilder()
                    .setBroker(reads.info(image, broker, reads.voters()))
                    .addAllReasons(BrokerExplanation.reasons(image, broker, reads.context(image)))
                    .setOffset(image.nextOffset())
                    .build();
        });
    }

    void canStop(CanStopRequest request, StreamObserver<CanStopReply> reply) {
        List<Integer> nodes = request.getBrokersList();
        reads.withImage(request.getStrict(), reply, unused -> {
            if (nodes.isEmpty()) {
                throw new MusterException(ErrorCode.INVALID_ARGUMENT, "The request names no broker.");
            }
            reads.withVotersAndLeases(
                    nodes,
                    reply,
                    (voters, leaseObjection) -> reads.read(false, reply, image -> {
                        StopCheck check = new StopCheck(image, voters, nodes, reads.context(image));
                        leaseObjection.ifPresent(check::object);
                        return CanStopReply.newBuilder()
                                .setCanStop(check.count() == 0)
                                .addAllReasons(check.reasons())
                                .setReasonCount(check.count())
                                .setOffset(image.nextOffset())
                                .build();
                    }));
        });
    }
}
