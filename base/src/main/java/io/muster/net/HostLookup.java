package io.muster.net;

import java.net.Inet6Address;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.net.UnknownHostException;
import java.util.Arrays;
import java.util.Collections;
import java.util.Comparator;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Set;
import java.util.concurrent.TimeUnit;

/**
 * Resolves the names of nodes, with results that are at most about a second old.
 *
 * <p>The JVM caches an address for 30 s and a failure for 10 s, and those settings belong to the host program. Its cache is
 * case-sensitive and DNS is not (RFC 4343), so each second has its own spelling of a name. A name with fewer than five letters has too
 * few spellings, and a case-sensitive hosts file knows only one; the JVM's settings then apply. Stateless.
 */
public final class HostLookup {
    /** Limits the JVM's cache to 64 entries for each name. */
    private static final int VARIED_LETTERS = 6;

    private HostLookup() {}

    /** All addresses of {@code host}. Each carries the name as it was given, for TLS. Blocks. */
    public static InetAddress[] resolve(String host) throws UnknownHostException {
        String spelling = spelling(host, TimeUnit.NANOSECONDS.toSeconds(System.nanoTime()));
        if (spelling.equals(host)) {
            return InetAddress.getAllByName(host);
        }
        try {
            InetAddress[] found = InetAddress.getAllByName(spelling);
            for (int i = 0; i < found.length; i++) {
                found[i] = found[i] instanceof Inet6Address scoped && scoped.getScopeId() != 0
                        ? Inet6Address.getByAddress(host, scoped.getAddress(), scoped.getScopeId())
                        : InetAddress.getByAddress(host, found[i].getAddress());
            }
            return found;
        } catch (UnknownHostException e) {
            return InetAddress.getAllByName(host);
        }
    }

    /** The addresses to try in turn. Those of the preferred family are shuffled, so that a silent one cannot block every attempt. Blocks. */
    public static List<InetSocketAddress> inConnectOrder(HostPort endpoint) throws UnknownHostException {
        List<InetAddress> addresses = Arrays.asList(resolve(endpoint.host()));
        Class<?> preferred = addresses.get(0).getClass();
        Collections.shuffle(addresses);
        return addresses.stream()
                .sorted(Comparator.comparing(address -> !preferred.isInstance(address)))
                .map(address -> new InetSocketAddress(address, endpoint.port()))
                .toList();
    }

    static String spelling(String host, long second) {
        if (host.contains(":") || host.equals("localhost")) {
            return host;
        }
        char[] letters = host.toCharArray();
        int varied = 0;
        for (int i = 0; i < letters.length && varied < VARIED_LETTERS; i++) {
            if (letters[i] < 128 && Character.isLetter(letters[i])) {
                boolean isUpper = ((second >> varied++) & 1) == 1;
                letters[i] = isUpper ? Character.toUpperCase(letters[i]) : Character.toLowerCase(letters[i]);
            }
        }
        return new String(letters);
    }

    /** All addresses to which the name resolves now, IPv4 and IPv6; empty if it cannot be resolved. */
    public static Set<InetAddress> addressesOf(String host) {
        try {
            return new LinkedHashSet<>(List.of(resolve(host)));
        } catch (UnknownHostException | SecurityException e) {
            return Set.of();
        }
    }
}
