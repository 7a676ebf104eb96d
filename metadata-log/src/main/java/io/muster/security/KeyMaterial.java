package io.muster.security;

import io.grpc.util.CertificateUtils;
import io.muster.error.ErrorCode;
import io.muster.error.MusterException;
import java.io.ByteArrayInputStream;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.NoSuchFileException;
import java.nio.file.Path;
import java.security.GeneralSecurityException;
import java.security.PrivateKey;
import java.security.PublicKey;
import java.security.Signature;
import java.security.cert.CertificateException;
import java.security.cert.X509Certificate;
import java.util.Collection;
import java.util.List;
import java.util.Set;

/**
 * Key material as it was read at one time, checked to be of use: the key fits the certificate, the certificate names a principal, and its
 * chain leads to a trusted authority. Immutable.
 *
 * @param key the private key
 * @param chain the own certificate first
 * @param authorities who is trusted
 * @param revoked what is revoked in the cluster, as {@link RevokedSubject} writes it
 * @param principal whom the own certificate names
 */
record KeyMaterial(
        PrivateKey key,
        List<X509Certificate> chain,
        Authorities authorities,
        Set<String> revoked,
        Principal principal) {
    private static final byte[] PROBE = "muster".getBytes(StandardCharsets.UTF_8);

    /** @throws MusterException INVALID_ARGUMENT with the file, what is wrong with it, and what to do */
    static KeyMaterial read(SecurityFiles files) {
        List<X509Certificate> chain = certificates(files.certificate());
        PrivateKey key = key(files.key());
        if (!fits(key, chain.get(0).getPublicKey())) {
            throw unusable(files.key(), "the key does not belong to the certificate in " + files.certificate(), null);
        }
        Authorities authorities = Authorities.of(certificates(files.authorities()));
        try {
            authorities.check(chain);
            Principal principal = Principal.of(chain.get(0));
            if (principal.kind() == Principal.Kind.NODE) {
                authorities.checkServer(chain);
            }
            return new KeyMaterial(key, chain, authorities, Set.of(), principal);
        } catch (CertificateException e) {
            throw unusable(
                    files.certificate(), e.getMessage() + "; the authorities are those in " + files.authorities(), e);
        }
    }

    private static List<X509Certificate> certificates(Path file) {
        byte[] bytes = bytes(file);
        try {
            X509Certificate[] found = CertificateUtils.getX509Certificates(new ByteArrayInputStream(bytes));
            if (found.length > 0) {
                return List.of(found);
            }
        } catch (CertificateException e) {
            throw unusable(file, "it is no list of certificates in PEM format", e);
        }
        throw unusable(file, "it contains no certificate", null);
    }

    private static PrivateKey key(Path file) {
        byte[] bytes = bytes(file);
        if (!new String(bytes, StandardCharsets.ISO_8859_1).contains("-----BEGIN PRIVATE KEY-----")) {
            throw unusable(
                    file,
                    "it contains no unencrypted key in PKCS #8 format ('openssl pkcs8 -topk8 -nocrypt' converts"
                            + " others)",
                    null);
        }
        try {
            return CertificateUtils.getPrivateKey(new ByteArrayInputStream(bytes));
        } catch (IOException | GeneralSecurityException | IllegalArgumentException e) {
            throw unusable(file, "its key cannot be read; use an EC or RSA key", e);
        }
    }

    private static byte[] bytes(Path file) {
        try {
            return Files.readAllBytes(file);
        } catch (NoSuchFileException e) {
            throw unusable(file, "it does not exist", e);
        } catch (IOException e) {
            throw unusable(file, "it cannot be read (" + e.getMessage() + ")", e);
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
                        || revoked.contains(certificate.getSerialNumber().toString(16)));
    }

    /** The same, with other revocations. */
    KeyMaterial with(Set<String> nowRevoked) {
        return new KeyMaterial(key, chain, authorities, nowRevoked, principal);
    }

    private static MusterException unusable(Path file, String why, @org.jspecify.annotations.Nullable Throwable cause) {
        String sentence = "The file " + file + " cannot be used for TLS: " + why + ".";
        return cause == null
                ? new MusterException(ErrorCode.INVALID_ARGUMENT, sentence)
                : new MusterException(ErrorCode.INVALID_ARGUMENT, sentence, cause);
    }
}
