package io.muster.security;

import java.io.IOException;
import java.security.GeneralSecurityException;
import java.security.KeyStore;
import java.security.cert.CertificateException;
import java.security.cert.CertificateExpiredException;
import java.security.cert.CertificateNotYetValidException;
import java.security.cert.X509Certificate;
import java.time.Duration;
import java.util.Arrays;
import java.util.List;
import java.util.stream.Stream;
import javax.net.ssl.TrustManager;
import javax.net.ssl.TrustManagerFactory;
import javax.net.ssl.X509TrustManager;

/**
 * The authorities that are trusted. Thread-safe.
 *
 * @param certificates their certificates
 * @param manager checks chains against them
 */
record Authorities(List<X509Certificate> certificates, X509TrustManager manager) {
    private static final String CLIENT_AUTH = "1.3.6.1.5.5.7.3.2";
    private static final String ANY_USAGE = "2.5.29.37.0";

    /** A warning is due in the last twelfth of a lifetime: tools that renew by themselves have done so before. */
    private static final int WARNING_SHARE = 12;

    private static final long WARNING_MS_MAX = Duration.ofDays(7).toMillis();

    static Authorities of(List<X509Certificate> certificates) {
        try {
            KeyStore store = KeyStore.getInstance(KeyStore.getDefaultType());
            store.load(null, null);
            for (int i = 0; i < certificates.size(); i++) {
                store.setCertificateEntry("ca-" + i, certificates.get(i));
            }
            TrustManagerFactory factory = TrustManagerFactory.getInstance("PKIX");
            factory.init(store);
            TrustManager made = factory.getTrustManagers()[0];
            return new Authorities(List.copyOf(certificates), (X509TrustManager) made);
        } catch (GeneralSecurityException | IOException e) {
            throw new IllegalStateException("every Java platform supports PKIX validation", e);
        }
    }

    /**
     * Checks that the chain leads to one of the authorities and is valid now.
     *
     * @throws CertificateException with the reason
     */
    void check(List<X509Certificate> chain) throws CertificateException {
        for (X509Certificate certificate : chain) {
            checkTime(certificate);
        }
        List<String> usages = chain.get(0).getExtendedKeyUsage();
        if (usages != null && !usages.contains(CLIENT_AUTH) && !usages.contains(ANY_USAGE)) {
            throw new CertificateException("the certificate of " + chain.get(0).getSubjectX500Principal()
                    + " lacks the extended key usage clientAuth, which nodes need too");
        }
        try {
            manager.checkClientTrusted(
                    chain.toArray(new X509Certificate[0]),
                    chain.get(0).getPublicKey().getAlgorithm());
        } catch (CertificateException e) {
            throw new CertificateException(
                    "no trusted authority has issued the certificate of "
                            + chain.get(0).getSubjectX500Principal() + " (" + whyUntrusted(chain, e) + ")",
                    e);
        }
    }

    private String whyUntrusted(List<X509Certificate> chain, CertificateException failure) {
        return issuersOf(chain).findAny().isPresent()
                ? String.valueOf(failure.getMessage())
                : "its chain ends at the issuer " + chain.getLast().getIssuerX500Principal()
                        + "; append the intermediate certificates, or trust that authority";
    }

    /** The trusted authorities that are named as an issuer in the chain. */
    private Stream<X509Certificate> issuersOf(List<X509Certificate> chain) {
        return certificates.stream()
                .filter(authority -> chain.stream()
                        .anyMatch(
                                issued -> issued.getIssuerX500Principal().equals(authority.getSubjectX500Principal())));
    }

    /** From when on to warn that the chain, or the authority that it rests on, expires; milliseconds since 1970. */
    long warningMs(List<X509Certificate> chain) {
        long ofAuthority =
                issuersOf(chain).mapToLong(Authorities::warningMs).max().orElse(Long.MAX_VALUE);
        return chain.stream().mapToLong(Authorities::warningMs).reduce(ofAuthority, Math::min);
    }

    private static long warningMs(X509Certificate certificate) {
        long endMs = certificate.getNotAfter().toInstant().toEpochMilli();
        long lifetimeMs = endMs - certificate.getNotBefore().toInstant().toEpochMilli();
        return endMs - Math.min(WARNING_MS_MAX, lifetimeMs / WARNING_SHARE);
    }

    /**
     * Checks that a node can show the chain to those who connect to it.
     *
     * @throws CertificateException with the reason
     */
    void checkServer(List<X509Certificate> chain) throws CertificateException {
        try {
            manager.checkServerTrusted(chain.toArray(new X509Certificate[0]), "UNKNOWN");
        } catch (CertificateException e) {
            throw new CertificateException(
                    "the certificate of " + chain.get(0).getSubjectX500Principal()
                            + " is not valid for server authentication (" + e.getMessage() + ")",
                    e);
        }
    }

    private static void checkTime(X509Certificate certificate) throws CertificateException {
        String holder = "the certificate of " + certificate.getSubjectX500Principal();
        try {
            certificate.checkValidity();
        } catch (CertificateExpiredException e) {
            throw new CertificateException(
                    holder + " has expired; it was valid until "
                            + certificate.getNotAfter().toInstant(),
                    e);
        } catch (CertificateNotYetValidException e) {
            throw new CertificateException(
                    holder + " is not valid before "
                            + certificate.getNotBefore().toInstant()
                            + ", which is in the future by this machine's clock",
                    e);
        }
    }

    /** When the first certificate of the chain ends; milliseconds since 1970. */
    static long endMs(List<X509Certificate> chain) {
        return chain.stream()
                .mapToLong(certificate -> certificate.getNotAfter().getTime())
                .min()
                .orElse(0);
    }

    X509Certificate[] array() {
        return certificates.toArray(new X509Certificate[0]);
    }

    @Override
    public String toString() {
        return Arrays.toString(certificates.stream()
                .map(X509Certificate::getSubjectX500Principal)
                .toArray());
    }
}
