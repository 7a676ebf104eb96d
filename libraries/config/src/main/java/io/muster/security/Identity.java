package io.muster.security;

import io.grpc.util.AdvancedTlsX509KeyManager;
import io.grpc.util.AdvancedTlsX509TrustManager;
import io.grpc.util.AdvancedTlsX509TrustManager.Verification;
import io.muster.error.MusterException;
import io.muster.logging.SafeLogger;
import io.muster.task.Surviving;
import io.muster.task.Threads;
import java.io.IOException;
import java.security.GeneralSecurityException;
import java.security.cert.Certificate;
import java.security.cert.CertificateException;
import java.security.cert.X509Certificate;
import java.util.Arrays;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.Executors;
import java.util.concurrent.ScheduledExecutorService;
import java.util.concurrent.TimeUnit;
import javax.net.ssl.X509ExtendedKeyManager;
import javax.net.ssl.X509ExtendedTrustManager;

/**
 * Who this process is on the network, and whom it trusts. Looks every ten seconds whether the files have new contents, and has
 * the connections replaced that still rest on the old ones ({@link #onChange}). Contents that cannot be used are logged, and the old ones
 * stay in force. Thread-safe.
 */
public final class Identity implements AutoCloseable {
    private static final SafeLogger LOG = SafeLogger.of(Identity.class);
    private static final long RELOAD_S = 10;
    private static final long CHECK_S = 1;
    /** The version of TLS between nodes, and between them and their clients. */
    public static final String PROTOCOL = "TLSv1.3";
    /**
     * How long a server remembers a TLS session, seconds. A resumed session shows the certificates of its first handshake, so there must
     * be none. The JDK sends no ticket for one that would last longer than a week.
     */
    public static final long SESSION_S = TimeUnit.DAYS.toSeconds(7) + 1;

    private final SecurityFiles files;
    private final List<String> hosts;
    private final AdvancedTlsX509KeyManager keys = new AdvancedTlsX509KeyManager();
    private final AdvancedTlsX509TrustManager trust;
    private final ScheduledExecutorService reloading =
            Executors.newSingleThreadScheduledExecutor(Threads.daemons("muster-tls-reload"));
    private final AcceptedServers servers = new AcceptedServers();
    private volatile KeyMaterial material;
    private volatile String problem = "";

    private Identity(SecurityFiles files, List<String> hosts) throws GeneralSecurityException, IOException {
        this.files = files;
        this.hosts = List.copyOf(hosts);
        this.material = KeyMaterial.read(files);
        this.trust = AdvancedTlsX509TrustManager.newBuilder()
                .setVerification(Verification.CERTIFICATE_AND_HOST_NAME_VERIFICATION)
                .setSslSocketAndEnginePeerVerifier(new HandshakeCheck(this))
                .build();
        put(material);
        // Not fatal: it may be a node that nobody connects to, or that others know by another name.
        hostProblem().ifPresent(why -> LOG.warn("{}", why));
        var unused = reloading.scheduleWithFixedDelay(
                Surviving.failures("TLS certificate reload", this::reload), RELOAD_S, RELOAD_S, TimeUnit.SECONDS);
        var also = reloading.scheduleWithFixedDelay(servers::check, CHECK_S, CHECK_S, TimeUnit.SECONDS);
    }

    /**
     * Calls {@code renewal} when open connections should be replaced, because other certificates count than at their handshake: those of
     * this process are new, one is revoked, or that of a server has ended. It may block for some seconds.
     *
     * @return ends that
     */
    public Runnable onChange(Runnable renewal) {
        return servers.add(renewal);
    }

    private void renewConnections() {
        if (!reloading.isShutdown()) {
            reloading.execute(() -> {
                if (servers.renew()) {
                    LOG.info("TLS connections were reset after a certificate change");
                }
            });
        }
    }

    /**
     * Reads the files and follows their changes until {@link #close}.
     *
     * @throws MusterException INVALID_ARGUMENT with a sentence if they cannot be used
     */
    public static Identity open(SecurityFiles files) {
        return open(files, List.of());
    }

    /** Like {@link #open(SecurityFiles)}, for a node to which others connect at {@code hosts}. */
    static Identity open(SecurityFiles files, List<String> hosts) {
        try {
            return new Identity(files, hosts);
        } catch (GeneralSecurityException | IOException e) {
            throw new IllegalStateException("The JVM rejected the loaded certificates: " + e, e);
        }
    }

    private void put(KeyMaterial next) throws GeneralSecurityException, IOException {
        keys.updateIdentityCredentials(next.chain().toArray(new X509Certificate[0]), next.key());
        trust.updateTrustCredentials(next.authorities().array());
    }

    /** Reads the files again now. Returns the problem if they cannot be used; empty if they are in force. */
    public synchronized String reload() {
        try {
            KeyMaterial old = material;
            KeyMaterial next = KeyMaterial.read(files).with(old.revoked());
            if (!isSame(old, next)) {
                String worse = whyWorse(old, next);
                if (!worse.isEmpty()) {
                    return refuse(worse);
                }
                put(next);
                material = next;
                renewConnections();
                LOG.info(
                        "Reloaded TLS files: certificate {} of {}, valid until {}, authorities {}",
                        next.chain().get(0).getSerialNumber().toString(16),
                        next.principal(),
                        next.chain().get(0).getNotAfter().toInstant(),
                        next.authorities());
            }
            problem = "";
            return "";
        } catch (MusterException | GeneralSecurityException | IOException e) {
            return refuse(String.valueOf(e.getMessage()));
        }
    }

    /** Why others would refuse the new certificate where they accept the old one; empty if they would not. */
    private String whyWorse(KeyMaterial old, KeyMaterial next) {
        if (!next.principal().equals(old.principal())) {
            return "The certificate in " + files.certificate() + " belongs to "
                    + next.principal().uri() + ", but this process is "
                    + old.principal().uri() + ".";
        }
        if (next.isOwnRevoked() && !old.isOwnRevoked()) {
            return "The certificate in " + files.certificate() + " is revoked. Issue a new one.";
        }
        List<String> missing = next.missing(hosts);
        return old.missing(hosts).containsAll(missing) ? "" : notValidFor(missing);
    }

    private String notValidFor(List<String> missing) {
        return "The certificate in " + files.certificate() + " is not valid for " + String.join(" and ", missing)
                + ", where clients connect to this node, so they would reject it. Issue one that includes every advertised "
                + "host ('muster cert node --host').";
    }

    /**
     * Refuses these certificates from now on, and no others. Cheap if nothing has changed.
     *
     * @param subjects as {@link RevokedSubject} writes them
     */
    public void revoke(Set<String> subjects) {
        if (!material.revoked().equals(subjects)) {
            synchronized (this) {
                material = material.with(Set.copyOf(subjects));
            }
            renewConnections();
        }
    }

    /** A server has shown this chain. */
    void accepted(List<X509Certificate> chain) {
        servers.accepted(Authorities.endMs(chain));
    }

    private String refuse(String why) {
        if (!why.equals(problem)) {
            LOG.error(
                    "{} The old certificates stay in use; they expire at {}.",
                    why,
                    java.time.Instant.ofEpochMilli(endMs()));
        }
        problem = why;
        return why;
    }

    private static boolean isSame(KeyMaterial old, KeyMaterial next) {
        return next.chain().equals(old.chain())
                && next.authorities().certificates().equals(old.authorities().certificates());
    }

    /** Whom the own certificate names. */
    public Principal principal() {
        return material.principal();
    }

    /** True if all nodes share the own certificate, and {@code subject} is its serial number as {@link RevokedSubject} writes it. */
    public boolean isSharedSerial(String subject) {
        KeyMaterial now = material;
        return now.principal().isAllNodes()
                && now.chain().get(0).getSerialNumber().toString(16).equals(subject);
    }

    /** When the own certificate, or one of its chain, ends; milliseconds since 1970. */
    public long endMs() {
        return Authorities.endMs(material.chain());
    }

    /** From when on the own chain, or its authority, is about to expire; milliseconds since 1970. */
    public long warningMs() {
        KeyMaterial now = material;
        return now.authorities().warningMs(now.chain());
    }

    /** Why others may refuse the own certificate for the host at which they connect; empty if it names every such host. */
    public Optional<String> hostProblem() {
        return Optional.of(material.missing(hosts))
                .filter(missing -> !missing.isEmpty())
                .map(this::notValidFor);
    }

    /** Why the files as they are now cannot be used; empty if they are in force. */
    public String problem() {
        return problem;
    }

    /** Shows the own certificate. */
    public X509ExtendedKeyManager keyManager() {
        return keys;
    }

    /** Checks the other side: its authority, and when this side has called, also its host name and that it is a node. */
    public X509ExtendedTrustManager trustManager() {
        return trust;
    }

    KeyMaterial material() {
        return material;
    }

    /**
     * The other side of a connection.
     *
     * @param chain its certificates, its own first
     * @throws CertificateException if the certificate names nobody
     */
    public Peer peer(Certificate[] chain) throws CertificateException {
        List<X509Certificate> certificates =
                Arrays.stream(chain).map(X509Certificate.class::cast).toList();
        return new Peer(this, certificates, principalOf(certificates.get(0)));
    }

    /** Whom a certificate names in this cluster, without checking whether it can be trusted. */
    public Principal principalOf(X509Certificate certificate) throws CertificateException {
        return Principal.of(certificate, files.sharedIdentity());
    }

    @Override
    public void close() {
        reloading.shutdownNow();
    }
}
