package io.muster.security;

import java.security.cert.CertificateException;
import java.security.cert.X509Certificate;
import java.util.List;

/**
 * The other side of one TLS connection. A connection may live for months, and its handshake says nothing of what has changed since. So
 * {@link #problem} is asked for each message; unless the own files have changed, it only compares two numbers. Thread-safe.
 */
public final class Peer {
    private final Identity self;
    private final List<X509Certificate> chain;
    private final Principal principal;
    private final long endMs;
    private volatile Verdict verdict;

    /** What was found with one state of the own files. */
    private record Verdict(KeyMaterial material, String problem) {}

    Peer(Identity self, List<X509Certificate> chain, Principal principal) {
        this.self = self;
        this.chain = chain;
        this.principal = principal;
        this.endMs = Authorities.endMs(chain);
        this.verdict = judge(self.material());
    }

    /** Whom its certificate names. */
    public Principal principal() {
        return principal;
    }

    /** Why its certificate no longer counts: it has ended, was revoked, or its authority is no longer trusted. Empty if it does. */
    public String problem() {
        KeyMaterial now = self.material();
        Verdict known = verdict;
        if (known.material() != now) {
            known = judge(now);
            verdict = known;
        }
        if (known.problem().isEmpty() && System.currentTimeMillis() > endMs) {
            return "the certificate of " + principal + " has expired";
        }
        return known.problem();
    }

    private Verdict judge(KeyMaterial material) {
        String problem = problemOf(material, chain.get(0), principal);
        if (problem.isEmpty()) {
            try {
                material.authorities().check(chain);
            } catch (CertificateException e) {
                problem = "the certificate of " + principal + " is not valid: " + e.getMessage();
            }
        }
        return new Verdict(material, problem);
    }

    static String problemOf(KeyMaterial own, X509Certificate certificate, Principal peer) {
        if (!peer.trustDomain().equals(own.principal().trustDomain())) {
            return "the certificate of " + peer.uri() + " is not in the trust domain "
                    + own.principal().trustDomain();
        }
        return own.isRevoked(certificate, peer) ? "the certificate of " + peer + " is revoked" : "";
    }
}
