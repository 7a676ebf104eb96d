package io.muster.security;

import io.grpc.util.AdvancedTlsX509TrustManager.SslSocketAndEnginePeerVerifier;
import java.net.Socket;
import java.security.cert.CertificateException;
import java.security.cert.X509Certificate;
import java.util.List;
import javax.net.ssl.SSLEngine;
import javax.net.ssl.SSLSocket;

/** What a handshake checks beyond authority and host name: the trust domain, revocation, and that a server is a node. Thread-safe. */
final class HandshakeCheck implements SslSocketAndEnginePeerVerifier {
    private final Identity self;

    HandshakeCheck(Identity self) {
        this.self = self;
    }

    @Override
    public void verifyPeerCertificate(X509Certificate[] chain, String authType, Socket socket)
            throws CertificateException {
        check(chain, socket instanceof SSLSocket secure && secure.getUseClientMode());
    }

    @Override
    public void verifyPeerCertificate(X509Certificate[] chain, String authType, SSLEngine engine)
            throws CertificateException {
        check(chain, engine.getUseClientMode());
    }

    private void check(X509Certificate[] chain, boolean isServer) throws CertificateException {
        X509Certificate certificate = chain[0];
        Principal peer = self.principalOf(certificate);
        String problem = Peer.problemOf(self.material(), certificate, peer);
        if (!problem.isEmpty()) {
            throw new CertificateException(problem);
        }
        if (isServer && peer.kind() != Principal.Kind.NODE) {
            throw new CertificateException("the server certificate belongs to " + peer + ", not to a node");
        }
        if (isServer) {
            self.accepted(List.of(chain));
        }
    }
}
