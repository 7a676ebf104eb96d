package io.muster.security;

import io.muster.config.SecurityKeys;
import io.muster.config.SharedIdentity;
import io.muster.net.NodeId;
import java.net.URI;
import java.security.cert.CertificateException;
import java.security.cert.CertificateParsingException;
import java.security.cert.X509Certificate;
import java.util.Collection;
import java.util.List;
import java.util.Locale;
import java.util.Objects;
import java.util.regex.Pattern;
import org.jspecify.annotations.Nullable;

/**
 * Whom a certificate names. The name is its only URI among the subject alternative names, in the form of SPIFFE:
 * {@code spiffe://DOMAIN/node/3}, {@code spiffe://DOMAIN/operator/anna} or {@code spiffe://DOMAIN/viewer/dashboard}.
 *
 * @param trustDomain the cluster, or the group of clusters, whose certificates belong together
 * @param kind what it may do
 * @param name the node id, or the name of a person or program
 */
public record Principal(String trustDomain, Kind kind, String name) {
    /** The type of a URI among the subject alternative names (RFC 5280, GeneralName). */
    private static final int URI_NAME = 6;

    private static final Pattern PATH = Pattern.compile("/(node|operator|viewer)/([A-Za-z0-9._-]{1,64})");
    private static final Pattern NODE_ID = Pattern.compile("0|[1-9][0-9]{0,6}");

    /** What a principal may do. */
    public enum Kind {
        /** A member of the cluster. */
        NODE,
        /** May change the cluster. */
        OPERATOR,
        /** May look at everything and change nothing. */
        VIEWER;

        /** The word in certificates, logs and metrics. */
        public String word() {
            return name().toLowerCase(Locale.ROOT);
        }
    }

    /**
     * Reads the name of a certificate, without checking whether it can be trusted.
     *
     * @throws CertificateException if it names nobody, or more than one
     */
    public static Principal of(X509Certificate certificate) throws CertificateException {
        return of(certificate, null);
    }

    /** Like {@link #of(X509Certificate)}, but the URI {@code shared} names all nodes. */
    static Principal of(X509Certificate certificate, @Nullable SharedIdentity shared) throws CertificateException {
        List<String> uris = uris(certificate);
        if (uris.size() != 1) {
            throw new CertificateException("the certificate of " + certificate.getSubjectX500Principal() + " has "
                    + uris.size() + " URIs as subject alternative names; exactly one must name its holder, as in "
                    + "spiffe://DOMAIN/node/1");
        }
        if (shared != null && shared.toString().equals(uris.get(0))) {
            return new Principal(shared.trustDomain(), Kind.NODE, SharedIdentity.NODE_NAME);
        }
        try {
            return parse(uris.get(0));
        } catch (IllegalArgumentException e) {
            throw new CertificateException(
                    e.getMessage() + "; if all nodes share this certificate, set " + SecurityKeys.SHARED_IDENTITY.name()
                            + " to its URI",
                    e);
        }
    }

    /**
     * Reads {@code spiffe://DOMAIN/KIND/NAME}.
     *
     * @throws IllegalArgumentException with the reason, for an operator
     */
    public static Principal parse(String text) {
        URI uri = URI.create(text);
        var path = PATH.matcher(Objects.requireNonNullElse(uri.getRawPath(), ""));
        String domain = Objects.requireNonNullElse(uri.getRawAuthority(), "");
        boolean plain = uri.getRawQuery() == null && uri.getRawFragment() == null;
        if (!"spiffe".equals(uri.getScheme()) || domain.isEmpty() || !plain || !path.matches()) {
            throw new IllegalArgumentException("'" + text
                    + "' is not a valid identity; use spiffe://DOMAIN/node/ID, spiffe://DOMAIN/operator/NAME or "
                    + "spiffe://DOMAIN/viewer/NAME");
        }
        Kind kind = Kind.valueOf(path.group(1).toUpperCase(Locale.ROOT));
        String name = path.group(2);
        if (kind == Kind.NODE
                && !name.equals(NodeId.AUTO_TEXT)
                && !NODE_ID.matcher(name).matches()) {
            throw new IllegalArgumentException("'" + text + "' has no valid node id");
        }
        return new Principal(domain, kind, name);
    }

    /** True for a text such as {@code operator/anna}. */
    static boolean isHolder(String text) {
        return PATH.matcher("/" + text).matches();
    }

    private static List<String> uris(X509Certificate certificate) throws CertificateParsingException {
        Collection<List<?>> names = Objects.requireNonNullElse(certificate.getSubjectAlternativeNames(), List.of());
        return names.stream()
                .filter(name -> name.get(0).equals(URI_NAME))
                .map(name -> String.valueOf(name.get(1)))
                .toList();
    }

    /** True if this may act as the node with that id. */
    public boolean isNode(int id) {
        return isShared()
                ? NodeId.allows(NodeId.AUTO, id)
                : isAllNodes() || (kind == Kind.NODE && name.equals(Integer.toString(id)));
    }

    /** True for the holder of the {@link SharedIdentity}. */
    public boolean isAllNodes() {
        return kind == Kind.NODE && name.equals(SharedIdentity.NODE_NAME);
    }

    /** True if this may act as the voter with that id. */
    public boolean isVoter(int id) {
        return !isShared() && isNode(id);
    }

    /** True for {@code node/auto}, the identity of all brokers with {@code node.id=auto}. It never votes. */
    public boolean isShared() {
        return kind == Kind.NODE && name.equals(NodeId.AUTO_TEXT);
    }

    /** The form that certificates carry. */
    public String uri() {
        return "spiffe://" + trustDomain + "/" + this;
    }

    /** {@code operator/anna}, as history and logs show it. */
    @Override
    public String toString() {
        return kind.word() + "/" + name;
    }
}
