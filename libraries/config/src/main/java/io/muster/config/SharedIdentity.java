package io.muster.config;

import java.util.regex.Matcher;
import java.util.regex.Pattern;

/**
 * The URI of a certificate that all nodes share.
 *
 * @param path without the leading slash
 */
public record SharedIdentity(String trustDomain, String path) {
    /** Its holder appears as {@code node/all}. No certificate can claim that name by itself. */
    public static final String NODE_NAME = "all";

    private static final Pattern URI = Pattern.compile("spiffe://([\\w.-]+)/([\\w.-]+(?:/[\\w.-]+)*)");
    private static final Pattern RESERVED = Pattern.compile("node/auto|(?:operator|viewer)/.*");

    /** @throws IllegalArgumentException with the reason, for an operator */
    public static SharedIdentity parse(String text) {
        Matcher uri = URI.matcher(text);
        if (!uri.matches()) {
            throw new IllegalArgumentException(
                    "'" + text + "' is not one exact SPIFFE URI, such as spiffe://cluster.local/ns/shop/sa/orders");
        }
        if (RESERVED.matcher(uri.group(2)).matches()) {
            throw new IllegalArgumentException(
                    "'" + text + "' cannot be the identity of all nodes, because node/auto, operators and"
                            + " viewers must not vote; issue a certificate with another URI");
        }
        return new SharedIdentity(uri.group(1), uri.group(2));
    }

    /** True if a revocation of {@code subject} covers every certificate with this identity. */
    public boolean isRevokedBy(String subject) {
        return subject.equals("node/" + NODE_NAME) || (subject.startsWith("node/") && subject.equals(path));
    }

    /** The URI. */
    @Override
    public String toString() {
        return "spiffe://" + trustDomain + "/" + path;
    }
}
