package io.muster.quorum.engine;

import org.apache.ratis.proto.grpc.RaftServerProtocolServiceGrpc;
import org.apache.ratis.thirdparty.io.grpc.CallOptions;
import org.apache.ratis.thirdparty.io.grpc.Channel;
import org.apache.ratis.thirdparty.io.grpc.ClientCall;
import org.apache.ratis.thirdparty.io.grpc.ClientInterceptor;
import org.apache.ratis.thirdparty.io.grpc.ForwardingClientCall.SimpleForwardingClientCall;
import org.apache.ratis.thirdparty.io.grpc.MethodDescriptor;
import org.jspecify.annotations.Nullable;

/**
 * Sends each chunk of a snapshot when Ratis passes the next one, or ends the stream. Ratis notes a chunk only after sending it. If the
 * reply arrives before that, it fails and sends the whole snapshot again. Stateless.
 */
final class SnapshotChunks implements ClientInterceptor {
    private static final String METHOD =
            MethodDescriptor.generateFullMethodName(RaftServerProtocolServiceGrpc.SERVICE_NAME, "installSnapshot");

    @Override
    public <Q, A> ClientCall<Q, A> interceptCall(MethodDescriptor<Q, A> method, CallOptions options, Channel next) {
        ClientCall<Q, A> call = next.newCall(method, options);
        if (!METHOD.equals(method.getFullMethodName())) {
            return call;
        }
        return new SimpleForwardingClientCall<>(call) {
            private @Nullable Q held;

            @Override
            public void sendMessage(Q chunk) {
                sendHeld();
                held = chunk;
            }

            @Override
            public void halfClose() {
                sendHeld();
                super.halfClose();
            }

            private void sendHeld() {
                Q chunk = held;
                held = null;
                if (chunk != null) {
                    super.sendMessage(chunk);
                }
            }
        };
    }
}
