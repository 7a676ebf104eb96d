package io.muster.client.locate;

import io.grpc.Attributes;
import io.grpc.CallOptions;
import io.grpc.Channel;
import io.grpc.ClientCall;
import io.grpc.ClientInterceptor;
import io.grpc.ClientStreamTracer;
import io.grpc.Grpc;
import io.grpc.Metadata;
import io.grpc.MethodDescriptor;
import io.muster.config.Role;
import io.muster.rpc.v1.DescribeNodeReply;
import io.muster.security.Identity;
import io.muster.security.Principal;
import java.security.cert.CertificateException;
import java.security.cert.X509Certificate;
import java.util.Optional;
import javax.net.ssl.SSLPeerUnverifiedException;
import javax.net.ssl.SSLSession;
import org.jspecify.annotations.Nullable;

/** Records the certificate of the node that answers one call, to check what that node says about itself. Thread-safe. */
final class CertifiedReply extends ClientStreamTracer.Factory implements ClientInterceptor {
    private volatile @Nullable SSLSession session;

    @Override
    public <Q, A> ClientCall<Q, A> interceptCall(MethodDescriptor<Q, A> method, CallOptions options, Channel next) {
        return next.newCall(method, options.withStreamTracerFactory(this));
    }

    @Override
    public ClientStreamTracer newClientStreamTracer(ClientStreamTracer.StreamInfo info, Metadata headers) {
        return new ClientStreamTracer() {
            @Override
            public void streamCreated(Attributes transport, Metadata sent) {
                session = transport.get(Grpc.TRANSPORT_ATTR_SSL_SESSION);
            }
        };
    }

    /** False if the node claims an id or a role that its certificate does not allow. Always true without TLS. */
    boolean supports(DescribeNodeReply reply, Optional<Identity> self) {
        SSLSession tls = session;
        if (tls == null) {
            return true;
        }
        try {
            X509Certificate shown = (X509Certificate) tls.getPeerCertificates()[0];
            Principal node = self.isPresent() ? self.get().principalOf(shown) : Principal.of(shown);
            return reply.getRolesList().contains(Role.CONTROLLER.word())
                    ? node.isVoter(reply.getNodeId())
                    : node.isNode(reply.getNodeId());
        } catch (SSLPeerUnverifiedException | CertificateException e) {
            return false;
        }
    }
}
