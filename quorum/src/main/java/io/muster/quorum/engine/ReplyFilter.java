package io.muster.quorum.engine;

import io.muster.logging.SafeLogger;
import java.io.ByteArrayInputStream;
import java.io.IOException;
import java.io.ObjectInputFilter;
import java.io.ObjectInputStream;
import org.apache.ratis.proto.grpc.RaftServerProtocolServiceGrpc;
import org.apache.ratis.thirdparty.io.grpc.CallOptions;
import org.apache.ratis.thirdparty.io.grpc.Channel;
import org.apache.ratis.thirdparty.io.grpc.ClientCall;
import org.apache.ratis.thirdparty.io.grpc.ClientInterceptor;
import org.apache.ratis.thirdparty.io.grpc.ForwardingClientCall.SimpleForwardingClientCall;
import org.apache.ratis.thirdparty.io.grpc.ForwardingClientCallListener.SimpleForwardingClientCallListener;
import org.apache.ratis.thirdparty.io.grpc.Metadata;
import org.apache.ratis.thirdparty.io.grpc.MethodDescriptor;
import org.apache.ratis.thirdparty.io.grpc.Status;

/**
 * Limits which Java objects Ratis reads from the network. It deserializes the exception in the trailers of a failed call, so whoever
 * answers in a voter's name could make this process load any class. This removes that trailer unless it holds only Ratis's own classes and
 * those of {@code java.base}. The JVM's serialization filter and its factory remain the host program's. An exception of a
 * Ratis under another package name (muster-embedded relocates it) is removed too; the call still fails with its status. Stateless.
 */
final class ReplyFilter implements ClientInterceptor {

    private static final SafeLogger LOG = SafeLogger.of(ReplyFilter.class);

    private static final Metadata.Key<byte[]> EXCEPTION =
            Metadata.Key.of("exception-object-bin", Metadata.BINARY_BYTE_MARSHALLER);
    /** muster-embedded relocates a string only if it begins with the package, so this must not become part of a longer constant. */
    private static final String RATIS_PACKAGE = "org.apache.ratis.";

    /** The Guava inside Ratis allocates collections of the size that the sender states, which {@code maxarray} does not limit. */
    private static final ObjectInputFilter RATIS = ObjectInputFilter.Config.createFilter(
            "maxarray=65536;maxdepth=32;!%1$sthirdparty.com.google.common.**;%1$s**;java.base/*;!*"
                    .formatted(RATIS_PACKAGE));

    private static final Metadata.Key<String> EXCEPTION_TYPE =
            Metadata.Key.of("exception-type", Metadata.ASCII_STRING_MARSHALLER);

    @Override
    public <Q, A> ClientCall<Q, A> interceptCall(MethodDescriptor<Q, A> method, CallOptions options, Channel next) {
        ClientCall<Q, A> call = next.newCall(method, options);
        if (!RaftServerProtocolServiceGrpc.SERVICE_NAME.equals(method.getServiceName())) {
            return call; // of a Ratis client of the host program
        }
        return new SimpleForwardingClientCall<>(call) {
            @Override
            public void start(Listener<A> listener, Metadata headers) {
                super.start(
                        new SimpleForwardingClientCallListener<>(listener) {
                            @Override
                            public void onClose(Status status, Metadata trailers) {
                                try {
                                    filter(trailers);
                                } finally {
                                    super.onClose(status, trailers);
                                }
                            }
                        },
                        headers);
            }
        };
    }

    private static void filter(Metadata trailers) {
        String type = trailers.get(EXCEPTION_TYPE); // Ratis instantiates it if there is no object
        if (type != null && !type.startsWith(RATIS_PACKAGE) && !type.startsWith("java.")) {
            trailers.discardAll(EXCEPTION_TYPE);
        }
        byte[] object = trailers.get(EXCEPTION);
        if (object == null) {
            return;
        }
        trailers.discardAll(EXCEPTION);
        try (ObjectInputStream in = new ObjectInputStream(new ByteArrayInputStream(object))) {
            in.setObjectInputFilter(ObjectInputFilter.merge(RATIS, in.getObjectInputFilter()));
            in.readObject();
            trailers.put(EXCEPTION, object);
        } catch (IOException | ClassNotFoundException | RuntimeException | StackOverflowError e) {
            LOG.debug("Ignored the exception in the reply of a voter: {}", e.toString());
        }
    }
}
