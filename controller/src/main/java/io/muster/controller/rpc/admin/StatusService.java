package io.muster.controller.rpc.admin;

import io.grpc.stub.StreamObserver;
import io.muster.rpc.v1.ClusterStatus;
import io.muster.rpc.v1.DescribeStatusRequest;
import io.muster.rpc.v1.ReadHistoryReply;
import io.muster.rpc.v1.ReadHistoryRequest;
import io.muster.rpc.v1.StatusServiceGrpc;

/** Serves the {@link StatusSummary}. Thread-safe. */
public final class StatusService extends StatusServiceGrpc.StatusServiceImplBase {
    private final StatusSummary summary;
    private final AdminReads reads;

    public StatusService(StatusSummary summary, AdminService admin) {
        this.summary = summary;
        this.reads = admin.reads();
    }

    @Override
    public void readRecentHistory(ReadHistoryRequest request, StreamObserver<ReadHistoryReply> reply) {
        reads.read(false, reply, image -> summary.recentHistory(request, image));
    }

    @Override
    public void describeStatus(DescribeStatusRequest request, StreamObserver<ClusterStatus> reply) {
        reads.read(false, reply, summary::describe);
    }
}
