package io.muster.security;

import java.net.InetAddress;
import java.net.UnknownHostException;
import java.security.cert.CertificateParsingException;
import java.security.cert.X509Certificate;
import java.util.Arrays;
import java.util.Collection;
import java.util.List;
import java.util.Objects;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import javax.naming.InvalidNameException;
import javax.naming.ldap.LdapName;

/**
 * Whether a certificate is valid for a host, by the rules that the JDK applies in a handshake (RFC 2818, section 3.1). The JDK does not
 * export that check. Stateless.
 */
final class CertifiedHosts {
    /** Types of subject alternative names (RFC 5280, section 4.2.1.6). */
    private static final int DNS_NAME = 2;

    private static final int IP_ADDRESS = 7;

    private static final Pattern ADDRESS = Pattern.compile("\\d{1,3}(\\.\\d{1,3}){3}|.*:.*");

    private CertifiedHosts() {}

    /** @param host a DNS name, or an IP address without brackets */
    static boolean include(X509Certificate certificate, String host) {
        try {
            if (ADDRESS.matcher(host).matches()) {
                return alternativeNames(certificate, IP_ADDRESS).stream().anyMatch(ip -> isSameAddress(ip, host));
            }
            List<String> names = alternativeNames(certificate, DNS_NAME);
            return (names.isEmpty() ? commonNames(certificate) : names)
                    .stream().anyMatch(name -> matches(name, host.replaceFirst("\\.$", "")));
        } catch (CertificateParsingException | InvalidNameException e) {
            return false;
        }
    }

    private static List<String> alternativeNames(X509Certificate certificate, int type)
            throws CertificateParsingException {
        Collection<List<?>> names = Objects.requireNonNullElse(certificate.getSubjectAlternativeNames(), List.of());
        return names.stream()
                .filter(name -> name.get(0).equals(type))
                .map(name -> String.valueOf(name.get(1)))
                .toList();
    }

    /** The most specific common name of the subject, if it has one. */
    private static List<String> commonNames(X509Certificate certificate) throws InvalidNameException {
        return new LdapName(certificate.getSubjectX500Principal().getName())
                .getRdns().stream()
                        .filter(part -> part.getType().equalsIgnoreCase("CN"))
                        .map(part -> String.valueOf(part.getValue()))
                        .reduce((general, specific) -> specific)
                        .stream()
                        .toList();
    }

    /** A wildcard stands for part of one label, or all of it. */
    private static boolean matches(String name, String host) {
        String pattern =
                Arrays.stream(name.split("\\*", -1)).map(Pattern::quote).collect(Collectors.joining("[^.]*"));
        return Pattern.compile(pattern, Pattern.CASE_INSENSITIVE).matcher(host).matches();
    }

    private static boolean isSameAddress(String one, String other) {
        try {
            return Arrays.equals(InetAddress.getAllByName(one), InetAddress.getAllByName(other));
        } catch (UnknownHostException e) {
            return false;
        }
    }
}
