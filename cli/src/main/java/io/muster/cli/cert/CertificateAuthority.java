package io.muster.cli.cert;

import io.muster.error.ErrorCode;
import io.muster.error.MusterException;
import io.muster.metadata.storage.DurableFiles;
import io.muster.security.KeyFile;
import io.muster.security.Principal;
import io.muster.security.SecurityFiles;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.security.GeneralSecurityException;
import java.security.KeyPair;
import java.security.KeyPairGenerator;
import java.security.PrivateKey;
import java.security.cert.X509Certificate;
import java.security.spec.ECGenParameterSpec;
import java.time.Duration;
import java.time.Instant;
import java.util.List;
import java.util.Optional;

/**
 * An authority in a directory: its key {@code ca.key}, which belongs on no node, and its certificate {@code ca.pem}, which every node and
 * client needs. Immutable.
 */
public final class CertificateAuthority {
    private static final String KEY = "ca.key";
    private static final String CERTIFICATE = "ca.pem";

    private final Path dir;
    private final PrivateKey key;
    private final X509Certificate certificate;

    private CertificateAuthority(Path dir, PrivateKey key, X509Certificate certificate) {
        this.dir = dir;
        this.key = key;
        this.certificate = certificate;
    }

    /**
     * Creates an authority.
     *
     * @param domain the trust domain that its certificates are for
     * @throws MusterException ALREADY_EXISTS if the directory holds one
     */
    public static CertificateAuthority create(Path dir, String domain, Duration valid) {
        Path keyFile = dir.resolve(KEY).normalize();
        Path certificateFile = dir.resolve(CERTIFICATE).normalize();
        PemFiles.requireNew(keyFile, certificateFile);
        KeyPair keys = newKeys();
        X509Certificate certificate =
                CertificateMaker.authority(keys, domain, Instant.now().plus(valid));
        PemFiles.write(keyFile, keys.getPrivate());
        PemFiles.write(certificateFile, certificate);
        return new CertificateAuthority(dir, keys.getPrivate(), certificate);
    }

    /** @throws MusterException NOT_FOUND if the directory holds none */
    public static CertificateAuthority open(Path dir) {
        if (!Files.exists(dir.resolve(KEY))) {
            throw new MusterException(
                    ErrorCode.NOT_FOUND,
                    "No certificate authority found in " + dir.toAbsolutePath().normalize() + " (no " + KEY
                            + "). Create one with 'muster cert ca', or name its directory with --ca.");
        }
        return new CertificateAuthority(
                dir,
                KeyFile.read(dir.resolve(KEY), null)
                        .key(CertificateFiles.first(dir.resolve(CERTIFICATE)).getPublicKey()),
                CertificateFiles.first(dir.resolve(CERTIFICATE)));
    }

    static KeyPair newKeys() {
        try {
            KeyPairGenerator generator = KeyPairGenerator.getInstance("EC");
            generator.initialize(new ECGenParameterSpec("secp256r1"));
            return generator.generateKeyPair();
        } catch (GeneralSecurityException e) {
            throw new IllegalStateException("every Java platform has the curve P-256", e);
        }
    }

    /** The trust domain that its certificates are for. */
    public String domain() {
        return CertificateMaker.domainOf(certificate);
    }

    /** The file with its certificate, for {@code security.ca.file}. */
    public Path file() {
        return dir.resolve(CERTIFICATE).normalize();
    }

    public X509Certificate certificate() {
        return certificate;
    }

    /**
     * Issues a certificate with a new key, as {@code KIND-NAME.key} and {@code KIND-NAME.pem} in {@code out}. The certificate of the
     * authority is put beside them, so that {@code out} is all that the holder needs.
     *
     * @param hosts host names and addresses at which a node is reached; empty for a user
     * @throws MusterException ALREADY_EXISTS if one of the files exists, or {@code out} has the certificate of another authority
     */
    public SecurityFiles issue(Principal holder, List<String> hosts, Duration valid, Path out) {
        String name = holder.kind().word() + "-" + holder.name();
        Path keyFile = out.resolve(name + ".key").normalize();
        Path certificateFile = out.resolve(name + ".pem").normalize();
        PemFiles.requireNew(keyFile, certificateFile);
        Path authorityFile = out.resolve(CERTIFICATE).normalize();
        if (!Files.exists(authorityFile) || !CertificateFiles.all(authorityFile).contains(certificate)) {
            PemFiles.write(authorityFile, certificate);
        }
        KeyPair keys = newKeys();
        X509Certificate issued = CertificateMaker.issue(certificate, key, keys.getPublic(), holder, hosts, end(valid));
        PemFiles.write(keyFile, keys.getPrivate());
        PemFiles.write(certificateFile, issued);
        return new SecurityFiles(keyFile, certificateFile, authorityFile);
    }

    /**
     * Replaces a certificate by one with the same key, holder and hosts that lasts from now on. The old one stays valid until its end.
     *
     * @param valid how long the new one lasts; as long as the old one did if empty
     * @throws MusterException INVALID_ARGUMENT if it is the certificate of an authority
     */
    public X509Certificate renew(Path file, Optional<Duration> valid) {
        X509Certificate old = CertificateFiles.first(file);
        if (old.getBasicConstraints() >= 0) {
            throw new MusterException(
                    ErrorCode.INVALID_ARGUMENT,
                    "The file " + file
                            + " is a CA certificate, which cannot be renewed. Replace the CA in the three steps of docs/security.md.");
        }
        Duration lasts = valid.orElseGet(() -> Duration.between(
                old.getNotBefore().toInstant(), old.getNotAfter().toInstant()));
        X509Certificate renewed = CertificateMaker.renew(certificate, key, old, end(lasts));
        try {
            DurableFiles.write(file, PemFiles.pem(renewed).getBytes(StandardCharsets.US_ASCII));
        } catch (IOException e) {
            throw new MusterException(ErrorCode.FAILED_PRECONDITION, "Cannot write " + file + ": " + e + ".", e);
        }
        return renewed;
    }

    /** A certificate cannot outlive its authority. */
    private Instant end(Duration valid) {
        Instant wanted = Instant.now().plus(valid);
        Instant last = certificate.getNotAfter().toInstant();
        return wanted.isAfter(last) ? last : wanted;
    }
}
