package io.muster.node.rpc;

import static org.assertj.core.api.Assertions.assertThat;

import io.grpc.ManagedChannel;
import io.grpc.Server;
import io.grpc.inprocess.InProcessChannelBuilder;
import io.grpc.inprocess.InProcessServerBuilder;
import io.muster.rpc.v1.DescribeNodeReply;
import io.muster.rpc.v1.DescribeNodeRequest;
import io.muster.rpc.v1.NodeServiceGrpc;
import java.io.IOException;
import java.util.List;
import java.util.concurrent.CopyOnWriteArrayList;
import org.junit.jupiter.api.Test;

class NodeServiceTest {
    @Test
    void aClaimThatWaitsForTheDiskDoesNotHoldTheTransportThread() throws IOException {
        List<Thread> threads = new CopyOnWriteArrayList<>();
        String name = InProcessServerBuilder.generateName();
        Server server = InProcessServerBuilder.forName(name)
                .directExecutor()
                .addService(new NodeService(request -> {
                    threads.add(Thread.currentThread());
                    return DescribeNodeReply.getDefaultInstance();
                }))
                .build()
                .start();
        ManagedChannel channel = InProcessChannelBuilder.forName(name).build();
        try {
            DescribeNodeRequest.Builder request = DescribeNodeRequest.newBuilder();
            var unusedProbe = NodeServiceGrpc.newBlockingStub(channel).describeNode(request.build());
            request.getVoterBuilder().setNodeId(2);
            var unusedClaim = NodeServiceGrpc.newBlockingStub(channel).describeNode(request.build());

            assertThat(threads).map(Thread.currentThread()::equals).containsExactly(true, false);
        } finally {
            channel.shutdownNow();
            server.shutdownNow();
        }
    }
}
