package io.muster.node.rpc;

import io.grpc.stub.StreamObserver;
import io.muster.client.transport.SocketPair;
import io.muster.rpc.v1.DescribeNodeReply;
import io.muster.rpc.v1.DescribeNodeRequest;
import io.muster.rpc.v1.NodeServiceGrpc;
import java.util.function.Function;

/** Answers who this node is. The controller also uses it to find out whether a silent broker is alive. */
public final class NodeService extends NodeServiceGrpc.NodeServiceImplBase {
    private final Function<DescribeNodeRequest, DescribeNodeReply> facts;

    /** @param facts called for each request, from any thread; must not block for longer than a small write to the disk */
    public NodeService(Function<DescribeNodeRequest, DescribeNodeReply> facts) {
        this.facts = facts;
    }

    @Override
    public void describeNode(DescribeNodeRequest request, StreamObserver<DescribeNodeReply> reply) {
        reply.onNext(facts.apply(request).toBuilder()
                .setConnection(SocketPair.currentPath())
                .build());
        reply.onCompleted();
    }
}
