package io.muster.net;

import java.net.InetAddress;
import java.net.UnknownHostException;
import java.util.List;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.TimeUnit;
import java.util.function.LongSupplier;

/** One query for a host name, shared by all callers, with the last known addresses as its fallback. Thread-safe. */
final class Lookup {
    /** A longer lookup is reported, and its answer is too old for a proof of death. */
    static final long SLOW_MS = 1_000;
    /** A healthy name server answers within this time, so a connection does not try an outdated address first. */
    static final long GRACE_MS = 50;

    private final String host;
    private final List<InetAddress> fallback;
    private final LongSupplier clockMs;
    private final long startedMs;
    private final CountDownLatch done = new CountDownLatch(1);
    private volatile List<InetAddress> answer = List.of();
    private volatile String failure = "the lookup is slow";
    private volatile long durationMs;

    /** Queries the name service. Blocks. */
    interface Resolver {
        InetAddress[] resolve(String host) throws UnknownHostException;
    }

    Lookup(String host, List<InetAddress> fallback, LongSupplier clockMs) {
        this.host = host;
        this.fallback = fallback;
        this.clockMs = clockMs;
        this.startedMs = clockMs.getAsLong();
    }

    void run(Resolver resolver) {
        try {
            complete(List.of(resolver.resolve(host)));
        } catch (UnknownHostException | RuntimeException e) {
            fail(String.valueOf(e.getMessage()));
        }
    }

    private void complete(List<InetAddress> addresses) {
        durationMs = ageMs();
        answer = addresses;
        done.countDown();
    }

    void fail(String why) {
        failure = why;
        complete(List.of());
    }

    long ageMs() {
        return clockMs.getAsLong() - startedMs;
    }

    boolean isDone() {
        return done.getCount() == 0;
    }

    boolean hasAnswer() {
        return !answer.isEmpty();
    }

    boolean isSlow() {
        return (isDone() ? durationMs : ageMs()) >= SLOW_MS;
    }

    /** The answer, or else the fallback; empty if there is neither. */
    List<InetAddress> known() {
        return hasAnswer() ? answer : fallback;
    }

    /** Like {@link #known}, after the grace period. Without a fallback, waits for the end of the lookup. */
    List<InetAddress> awaitKnown() throws UnknownHostException {
        awaitAge(fallback.isEmpty() ? Long.MAX_VALUE : GRACE_MS);
        if (known().isEmpty()) {
            throw unresolved();
        }
        return known();
    }

    /** The answer, unless it is late. Never the fallback. */
    List<InetAddress> awaitCurrent() throws UnknownHostException {
        awaitAge(SLOW_MS);
        if (!hasAnswer() || isSlow()) {
            throw unresolved();
        }
        return answer;
    }

    /** Waits until this lookup has ended or is {@code limitMs} old. */
    void awaitAge(long limitMs) {
        try {
            var unused = done.await(limitMs - ageMs(), TimeUnit.MILLISECONDS);
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
        }
    }

    UnknownHostException unresolved() {
        return new UnknownHostException("cannot resolve " + host + ": " + failure);
    }
}
