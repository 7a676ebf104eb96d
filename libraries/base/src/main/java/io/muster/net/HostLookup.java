package io.muster.net;

import io.muster.net.AddressCache.Purpose;
import io.muster.task.SharedThreads;
import java.net.Inet6Address;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.net.UnknownHostException;
import java.util.ArrayList;
import java.util.Collections;
import java.util.Comparator;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Set;
import java.util.concurrent.TimeUnit;

/**
 * Resolves the names of nodes, through one {@link AddressCache} for the JVM.
 *
 * <p>The JVM caches an address for 30 s and a failure for 10 s, and those settings belong to the host program. Its cache is
 * case-sensitive and DNS is not (RFC 4343), so each second has its own spelling of a name. A name with fewer than five letters has too
 * few spellings, and a case-sensitive hosts file knows only one; the JVM's settings then apply. Thread-safe.
 */
public final class HostLookup {
    /** Limits the JVM's cache to 64 entries for each name. */
    private static final int VARIED_LETTERS = 6;

    private static final int SLOW_NAMES_MAX = 10;

    /** How long one spelling is used. */
    static final long SPELLING_MS = 1_000;

    private static final AddressCache CACHE = new AddressCache(HostLookup::query, HostLookup::start, HostLookup::nowMs);

    private HostLookup() {}

    /**
     * The current addresses of {@code host}, as a proof of death needs them. Blocks for at most a second.
     *
     * @throws UnknownHostException if the lookup fails or is slow, even if earlier addresses are known
     */
    public static InetAddress[] resolve(String host) throws UnknownHostException {
        return lookUp(host, Purpose.PROBE).awaitCurrent().toArray(InetAddress[]::new);
    }

    /** The current addresses of {@code host}, or else the last known ones. Waits for a slow lookup only if none is known. */
    public static InetAddress[] lastKnown(String host) throws UnknownHostException {
        return lookUp(host, Purpose.PROBE).awaitKnown().toArray(InetAddress[]::new);
    }

    /** Resolves the name in the background, unless that was done recently. Does not block. */
    public static void prefetch(HostPort endpoint) {
        if (needsNameServer(endpoint.host())) {
            CACHE.lookUp(endpoint.host(), Purpose.PREFETCH);
        }
    }

    /** Whether a new or recent connection may use addresses that the name no longer has. Does not block. */
    public static boolean isStale(String host) {
        return CACHE.isStale(host);
    }

    /** The first few names whose lookups take more than a second, sorted. Does not block. */
    public static List<String> slowNames() {
        return CACHE.slowNames().stream().limit(SLOW_NAMES_MAX).toList();
    }

    /** False for IP addresses and {@code localhost}, which are not cached. */
    public static boolean needsNameServer(String host) {
        return !host.contains(":") && !host.equals("localhost") && host.chars().anyMatch(Character::isLetter);
    }

    static Lookup lookUp(String host, Purpose purpose) {
        if (needsNameServer(host)) {
            return CACHE.lookUp(host, purpose);
        }
        Lookup local = new Lookup(host, List.of(), () -> 0);
        local.run(InetAddress::getAllByName);
        return local;
    }

    /** Through the timer, which retries if the system refuses a thread. */
    private static void start(Runnable lookup) {
        var unused = SharedThreads.after(0, lookup);
    }

    private static long nowMs() {
        return TimeUnit.NANOSECONDS.toMillis(System.nanoTime());
    }

    /** Each address carries the name as it was given, for TLS. Blocks. */
    private static InetAddress[] query(String host) throws UnknownHostException {
        String spelling = spelling(host, nowMs() / SPELLING_MS);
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
        return inConnectOrder(lookUp(endpoint.host(), Purpose.CONNECT).awaitKnown(), endpoint.port());
    }

    static List<InetSocketAddress> inConnectOrder(List<InetAddress> known, int port) {
        List<InetAddress> addresses = new ArrayList<>(known);
        Class<?> preferred = addresses.get(0).getClass();
        Collections.shuffle(addresses);
        return addresses.stream()
                .sorted(Comparator.comparing(address -> !preferred.isInstance(address)))
                .map(address -> new InetSocketAddress(address, port))
                .toList();
    }

    static String spelling(String host, long second) {
        if (!needsNameServer(host)) {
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

    /** Like {@link #lastKnown}; empty if the name has never been resolved. */
    public static Set<InetAddress> addressesOf(String host) {
        try {
            return new LinkedHashSet<>(List.of(lastKnown(host)));
        } catch (UnknownHostException e) {
            return Set.of();
        }
    }
}
