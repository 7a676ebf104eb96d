package io.muster.security;

import io.muster.config.SharedIdentity;
import java.nio.charset.StandardCharsets;
import java.security.GeneralSecurityException;
import java.security.PrivateKey;
import java.security.PublicKey;
import java.security.Signature;
import java.security.cert.CertificateException;
import java.security.cert.X509Certificate;
import java.util.Collection;
import java.util.List;
import java.util.Set;
import org.jspecify.annotations.Nullable;

/**
 * Key material as it was read at one time, checked to be of use: the key fits the certificate, the certificate names a principal, and its
 * chain leads to a trusted authority. Immutable.
 *
 * @param key the private key
 * @param chain the own certificate first
 * @param authorities who is trusted
 * @param revoked what is revoked in the cluster, as {@link RevokedSubject} writes it
 * @param principal whom the own certificate names
 * @param shared the identity of all nodes, if they share one
 */
record KeyMaterial(
        PrivateKey key,
        List<X509Certificate> chain,
        Authorities authorities,
        Set<String> revoked,
        Principal principal,
        @Nullable SharedIdentity shared) {
    private static final byte[] PROBE = "muster".getBytes(StandardCharsets.UTF_8);

    /** @throws io.muster.error.MusterException INVALID_ARGUMENT with the file, what is wrong with it, and what to do */
    static KeyMaterial read(SecurityFiles files) {
        List<X509Certificate> chain =
                KeyFile.read(files.certificate(), files.password()).chain();
        PrivateKey key =
                KeyFile.read(files.key(), files.password()).key(chain.get(0).getPublicKey());
        if (!fits(key, chain.get(0).getPublicKey())) {
            throw KeyFile.unusable(
                    files.key(), "the key does not belong to the certificate in " + files.certificate(), null);
        }
        Authorities authorities = Authorities.of(
                KeyFile.read(files.authorities(), files.password()).authorities());
        try {
            authorities.check(chain);
            Principal principal = Principal.of(chain.get(0), files.sharedIdentity());
            if (principal.kind() == Principal.Kind.NODE) {
                authorities.checkServer(chain);
            }
            return new KeyMaterial(key, chain, authorities, Set.of(), principal, files.sharedIdentity());
        } catch (CertificateException e) {
            throw KeyFile.unusable(
                    files.certificate(), e.getMessage() + "; the trusted authorities are in " + files.authorities(), e);
        }
    }

    private static boolean fits(PrivateKey key, PublicKey certified) {
        String algorithm = key.getAlgorithm().equals("EC") ? "SHA256withECDSA" : "SHA256withRSA";
        try {
            Signature signing = Signature.getInstance(algorithm);
            signing.initSign(key);
            signing.update(PROBE);
            Signature checking = Signature.getInstance(algorithm);
            checking.initVerify(certified);
            checking.update(PROBE);
            return checking.verify(signing.sign());
        } catch (GeneralSecurityException e) {
            return false;
        }
    }

    /** Those of the hosts for which the own certificate is not valid. */
    List<String> missing(Collection<String> hosts) {
        return hosts.stream()
                .filter(host -> !CertifiedHosts.include(chain.get(0), host))
                .distinct()
                .toList();
    }

    /** True if the own certificate, or its holder, is revoked. */
    boolean isOwnRevoked() {
        return isRevoked(chain.get(0), principal);
    }

    /** True if the certificate, or its holder, is on the list of revoked ones. */
    boolean isRevoked(X509Certificate certificate, Principal holder) {
        return !revoked.isEmpty()
                && (revoked.contains(holder.toString())
                        || (holder.isAllNodes()
                                && shared != null
                                && revoked.stream().anyMatch(shared::isRevokedBy))
                        || revoked.contains(certificate.getSerialNumber().toString(16)));
    }

    /** The same, with other revocations. */
    KeyMaterial with(Set<String> nowRevoked) {
        return new KeyMaterial(key, chain, authorities, nowRevoked, principal, shared);
    }
}
