package io.muster.net;

import io.muster.logging.SafeLogger;
import io.muster.net.Lookup.Resolver;
import io.muster.task.SharedThreads;
import java.net.InetAddress;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.Executor;
import java.util.concurrent.Future;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.function.LongSupplier;

/**
 * Keeps the last known addresses of host names, and runs at most one background lookup for each name. A failed lookup keeps the
 * addresses (RFC 8767), because the JDK reports a deleted name and a failed name server alike. Thread-safe; nothing here blocks.
 */
final class AddressCache {
    static final int NAMES_MAX = 4_096;
    /** Callers share a lookup that started less than this long ago. */
    static final long REUSE_MS = 250;
    /** Interval between prefetches of a name whose last lookup failed or was slow. */
    static final long RETRY_MS = 5_000;
    /** Interval between prefetches of any other name. */
    static final long PREFETCH_MS = 30_000;
    /** A name that has not been looked up for this long is no longer reported as slow. */
    static final long REPORT_MS = 60_000;
    /** A call that began with outdated addresses may still be in progress for this long. */
    static final long STALE_MS = 3_000;

    private static final SafeLogger LOG = SafeLogger.of(AddressCache.class);

    private final Resolver resolver;
    private final Executor threads;
    private final LongSupplier clockMs;
    /** The least recently used name is first. */
    private final Map<String, Name> names = new LinkedHashMap<>(16, 0.75f, true);

    private final AtomicInteger running = new AtomicInteger();

    /** Lookups cannot be interrupted, so each purpose leaves threads for the more urgent ones. */
    enum Purpose {
        PREFETCH(16),
        PROBE(64),
        CONNECT(128);

        /** No lookup starts for this purpose while so many are in progress. */
        final int runningMax;

        Purpose(int runningMax) {
            this.runningMax = runningMax;
        }
    }

    private static final class Name {
        final AtomicBoolean isSlow = new AtomicBoolean();
        final AtomicBoolean isFailing = new AtomicBoolean();
        volatile long staleUntilMs = Long.MIN_VALUE;
        Lookup latest;

        Name(Lookup first) {
            latest = first;
        }

        boolean hasProblem() {
            return isSlow.get() || isFailing.get();
        }
    }

    AddressCache(Resolver resolver, Executor threads, LongSupplier clockMs) {
        this.resolver = resolver;
        this.threads = threads;
        this.clockMs = clockMs;
    }

    /** The lookup in progress, a recent one, or a new one. */
    synchronized Lookup lookUp(String host, Purpose purpose) {
        Name known = names.get(host);
        if (known != null && (!known.latest.isDone() || known.latest.ageMs() < reuseMs(known, purpose))) {
            return known.latest;
        }
        Lookup lookup = new Lookup(host, known == null ? List.of() : known.latest.known(), clockMs);
        if (running.get() >= purpose.runningMax) {
            lookup.fail("too many DNS lookups are in progress");
            if (known != null) {
                markStale(known);
            }
            return lookup;
        }
        Name name = names.computeIfAbsent(host, added -> new Name(lookup));
        name.latest = lookup;
        if (names.size() > NAMES_MAX) {
            names.remove(names.keySet().iterator().next());
        }
        running.incrementAndGet();
        threads.execute(() -> run(host, name, lookup));
        return lookup;
    }

    private static long reuseMs(Name name, Purpose purpose) {
        if (purpose != Purpose.PREFETCH) {
            return REUSE_MS;
        }
        return name.hasProblem() ? RETRY_MS : PREFETCH_MS;
    }

    private void run(String host, Name name, Lookup lookup) {
        try {
            Future<?> warning = SharedThreads.after(Lookup.SLOW_MS, () -> noteSpeed(host, name, lookup));
            lookup.run(queried -> {
                InetAddress[] answer = resolver.resolve(queried);
                if (!List.of(answer).containsAll(lookup.known())) {
                    markStale(name);
                }
                return answer;
            });
            warning.cancel(false);
        } finally {
            running.decrementAndGet();
            if (!lookup.isDone()) {
                lookup.fail("the lookup ended with an error");
            }
        }
        noteSpeed(host, name, lookup);
        noteOutcome(host, name, lookup);
    }

    private void markStale(Name name) {
        name.staleUntilMs = clockMs.getAsLong() + STALE_MS;
    }

    private static void noteSpeed(String host, Name name, Lookup lookup) {
        boolean isSlow = lookup.isSlow();
        if (name.isSlow.getAndSet(isSlow) == isSlow) {
            return;
        }
        if (isSlow) {
            LOG.warn(
                    "The DNS lookup of {} takes more than {} ms. Connections use its last known addresses, if any. Check the name"
                            + " servers of this host.",
                    host,
                    Lookup.SLOW_MS);
        } else {
            LOG.info("The DNS lookup of {} is no longer slow", host);
        }
    }

    private static void noteOutcome(String host, Name name, Lookup lookup) {
        boolean isFailing = !lookup.hasAnswer();
        if (name.isFailing.getAndSet(isFailing) == isFailing) {
            return;
        }
        if (!isFailing) {
            LOG.info("The DNS lookup of {} succeeds now: {}", host, lookup.known());
        } else if (!lookup.known().isEmpty()) { // otherwise the connection fails, and reports it
            LOG.warn(
                    "A DNS lookup failed ({}). Connections use the last known addresses {}.",
                    lookup.unresolved().getMessage(),
                    lookup.known());
        }
    }

    /** Whether a new or recent connection may use addresses that the name no longer has. */
    synchronized boolean isStale(String host) {
        Name name = names.get(host);
        return name != null
                && !name.latest.known().isEmpty()
                && (!name.latest.hasAnswer() || clockMs.getAsLong() < name.staleUntilMs);
    }

    /** The names in use whose lookups are slow, sorted. */
    synchronized List<String> slowNames() {
        return names.entrySet().stream()
                .filter(entry -> isReportedSlow(entry.getValue()))
                .map(Map.Entry::getKey)
                .sorted()
                .toList();
    }

    private static boolean isReportedSlow(Name name) {
        Lookup latest = name.latest;
        return latest.isDone() ? latest.isSlow() && latest.ageMs() < REPORT_MS : latest.isSlow() || name.isSlow.get();
    }
}
