package io.muster.client.locate;

import io.grpc.CallOptions;
import io.grpc.Channel;
import io.grpc.ClientCall;
import io.grpc.ClientInterceptor;
import io.grpc.Context;
import io.grpc.ForwardingClientCall.SimpleForwardingClientCall;
import io.grpc.ForwardingClientCallListener.SimpleForwardingClientCallListener;
import io.grpc.Metadata;
import io.grpc.MethodDescriptor;
import io.grpc.Status;
import io.grpc.stub.StreamObserver;
import io.muster.net.HostPort;
import io.muster.rpc.v1.DescribeNodeReply;
import io.muster.rpc.v1.DescribeNodeRequest;
import io.muster.rpc.v1.NodeServiceGrpc;
import io.muster.task.Periodic;

/**
 * Fails a call whose node has gone silent, so that the caller can retry it. gRPC's keep-alive would take 13 s. While the reply has not
 * begun, the node is pinged once a second. If a controller answers on another connection while a ping is overdue, the call ends with
 * UNAVAILABLE. A slow call to a responsive node is left alone. Thread-safe.
 */
final class SilenceWatch implements ClientInterceptor {
    private static final long PAUSE_MS = 1_000;

    private final KnownCluster cluster;
    private final HostPort target;

    SilenceWatch(KnownCluster cluster, HostPort target) {
        this.cluster = cluster;
        this.target = target;
    }

    @Override
    public <Q, A> ClientCall<Q, A> interceptCall(MethodDescriptor<Q, A> method, CallOptions options, Channel next) {
        // Unlike the call itself, its context may be cancelled from any thread.
        Context.CancellableContext context = Context.current().withCancellation();
        Context before = context.attach();
        try {
            return new Watched<>(next.newCall(method, options), context);
        } finally {
            context.detach(before);
        }
    }

    private final class Watched<Q, A> extends SimpleForwardingClientCall<Q, A> {
        private final Context.CancellableContext context;
        private final Periodic checks =
                new Periodic("the check for an unresponsive controller", this::check, () -> PAUSE_MS);
        private final long startedNs = System.nanoTime();
        private volatile boolean awaitsReply = true;
        private volatile boolean hasAnsweredPing = true;

        Watched(ClientCall<Q, A> call, Context.CancellableContext context) {
            super(call);
            this.context = context;
        }

        @Override
        public void start(Listener<A> listener, Metadata headers) {
            super.start(
                    new SimpleForwardingClientCallListener<>(listener) {
                        @Override
                        public void onHeaders(Metadata replyHeaders) {
                            stopChecks();
                            super.onHeaders(replyHeaders);
                        }

                        @Override
                        public void onClose(Status status, Metadata trailers) {
                            stopChecks();
                            try (context) {
                                super.onClose(status, trailers);
                            }
                        }
                    },
                    headers);
            checks.start(PAUSE_MS);
        }

        private void stopChecks() {
            awaitsReply = false;
            checks.close();
        }

        private void check() {
            long nowNs = System.nanoTime();
            // Once another call has replaced the connection, a ping says nothing about this one.
            if (cluster.deadBeforeNs.getOrDefault(target, startedNs) - startedNs > 0) {
                abandon();
            } else if (hasAnsweredPing) {
                context.run(this::ping);
            } else if (findsController() && !hasAnsweredPing && awaitsReply) {
                cluster.deadBeforeNs.put(target, nowNs);
                abandon();
            }
        }

        private void ping() {
            hasAnsweredPing = false;
            NodeServiceGrpc.newStub(cluster.channels.to(target))
                    .describeNode(DescribeNodeRequest.getDefaultInstance(), new StreamObserver<>() {
                        @Override
                        public void onNext(DescribeNodeReply reply) {
                            hasAnsweredPing = true;
                        }

                        @Override
                        public void onError(Throwable failure) {
                            hasAnsweredPing = Status.fromThrowable(failure).getCode() != Status.Code.UNAVAILABLE;
                        }

                        @Override
                        public void onCompleted() {}
                    });
        }

        private void abandon() {
            context.cancel(Status.UNAVAILABLE
                    .withDescription("it has stopped responding")
                    .asRuntimeException());
        }

        private boolean findsController() {
            cluster.channels.timedOut(target);
            try {
                return new ControllerSearch(cluster, () -> ControllerSearch.DESCRIBE_MS).round() != null;
            } catch (InterruptedException e) {
                Thread.currentThread().interrupt();
                return false;
            }
        }
    }
}
