package io.muster.node.rpc;

import io.grpc.Context;
import io.grpc.stub.StreamObserver;
import io.muster.client.transport.SocketPair;
import io.muster.logging.SafeLogger;
import io.muster.rpc.v1.DescribeNodeReply;
import io.muster.rpc.v1.DescribeNodeRequest;
import io.muster.rpc.v1.NodeServiceGrpc;
import io.muster.task.Threads;
import java.util.concurrent.Executor;
import java.util.function.Function;

/** Answers who this node is. The controller also uses it to find out whether a silent broker is alive. */
public final class NodeService extends NodeServiceGrpc.NodeServiceImplBase {
    private static final SafeLogger LOG = SafeLogger.of(NodeService.class);

    private final Function<DescribeNodeRequest, DescribeNodeReply> facts;

    /** A voter's claim is written to disk. The I/O thread also renews leases, so it must not wait for that. */
    private final Executor claims =
            Context.currentContextExecutor(Threads.serial("muster-voter-claims", (task, pool) -> task.run()));

    /** @param facts called for each request, from any thread; may block only for a request with a voter's claim */
    public NodeService(Function<DescribeNodeRequest, DescribeNodeReply> facts) {
        this.facts = facts;
    }

    @Override
    public void describeNode(DescribeNodeRequest request, StreamObserver<DescribeNodeReply> reply) {
        if (!request.hasVoter()) {
            answer(request, reply);
            return;
        }
        claims.execute(() -> {
            try {
                answer(request, reply);
            } catch (RuntimeException e) {
                LOG.warn("Could not answer voter {}: {}", request.getVoter().getNodeId(), e.toString());
                reply.onError(e);
            }
        });
    }

    private void answer(DescribeNodeRequest request, StreamObserver<DescribeNodeReply> reply) {
        reply.onNext(facts.apply(request).toBuilder()
                .setConnection(SocketPair.currentPath())
                .build());
        reply.onCompleted();
    }
}
