package io.muster.agent.rpc;

import io.muster.client.transport.Channels;
import io.muster.task.ExponentialBackoff;
import java.util.HashSet;
import java.util.List;
import java.util.Set;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.function.Supplier;
import java.util.random.RandomGenerator;

/**
 * Keeps a call to one endpoint open. A silent call stays open until its replacement answers, so a timeout that proves too short loses
 * nothing. Only {@link #calls} is thread-safe.
 */
final class ReconnectingStream<C extends VoterCall<?, ?>> {
    private static final long MS = 1_000_000;

    /** The usual limit of silence. Jitter adds up to 40 %. */
    static final long TIMEOUT_NS = 2_000 * MS;

    private static final long TIMEOUT_NS_MAX = 4_000 * MS;

    /** How long a silent call may stay open beside newer ones, so that even a very slow handshake completes. */
    private static final long LINGER_NS = 15_000 * MS;

    /** From the start of one attempt to the next. A restarted voter must be found before the next one stops and the lease expires. */
    private static final ExponentialBackoff RETRY_NS = new ExponentialBackoff(200 * MS, 1_000 * MS);

    private static final ExponentialBackoff REFUSED_RETRY_NS = new ExponentialBackoff(1_000 * MS, 10_000 * MS);

    private final String endpoint;
    private final Channels channels;
    private final ReconnectThrottle throttle;
    private final Supplier<C> newCall;
    private final RandomGenerator random;

    /** At most two, the older one first. */
    private final List<C> calls = new CopyOnWriteArrayList<>();

    /** Those that were opened with certificates that have since changed. */
    private final Set<C> outdated = new HashSet<>();

    private boolean hasTried;
    private int attempts;
    private long sinceAttemptNs;
    private long retryNs;
    private double jitter = 1;

    /** The longest recent wait for an answer. */
    private long latencyNs;

    private boolean isDown;
    private int voterId = -1;

    ReconnectingStream(
            String endpoint,
            Channels channels,
            ReconnectThrottle throttle,
            Supplier<C> newCall,
            RandomGenerator random) {
        this.endpoint = endpoint;
        this.channels = channels;
        this.throttle = throttle;
        this.newCall = newCall;
        this.random = random;
    }

    List<C> calls() {
        return calls;
    }

    /** The voter that is connected and responds; -1 if there is none. */
    int voterId() {
        return voterId;
    }

    /** True if it has one call, which answers promptly and need not be replaced. Then only an event of that call can change anything. */
    boolean isSettled(long promptNs) {
        return calls.size() == 1
                && voterId >= 0
                && attempts == 0
                && outdated.isEmpty()
                && latencyNs <= promptNs
                && calls.get(0).silentNs() == 0;
    }

    /** True if the last attempt reached no node. */
    boolean isDown() {
        return isDown;
    }

    /** Takes note of the answers and failures of the last {@code stepNs}. */
    void elapse(long stepNs, long nowNs) {
        sinceAttemptNs += stepNs;
        latencyNs -= latencyNs / 64;
        voterId = -1;
        C working = null;
        for (C call : calls) {
            latencyNs = Math.max(latencyNs, call.elapse(stepNs));
            if (call.hasEnded()) {
                if (call.wasRefused()) {
                    throttle.reached(endpoint, nowNs);
                }
                isDown = !call.wasRefused() && call.voterId() < 0;
                retryNs = (call.wasRefused() ? REFUSED_RETRY_NS : RETRY_NS).delay(attempts, random);
                drop(call);
            } else if (call.isConnected() && call.silentNs() < TIMEOUT_NS_MAX) {
                voterId = call.voterId();
                working = call.silentNs() <= stepNs && !outdated.contains(call) ? call : working;
            }
        }
        isDown &= voterId < 0;
        if (working != null) {
            if (attempts > 0 && working == calls.getLast()) {
                throttle.reached(endpoint, nowNs);
            }
            attempts = 0;
            for (C call : calls) {
                if (call != working) {
                    drop(call);
                }
            }
        }
    }

    /** Opens a call if none is usable. Latency and failed attempts lengthen {@code timeoutNs}. */
    void connectIfDue(long timeoutNs, long nowNs) {
        long backedOffNs = new ExponentialBackoff(timeoutNs, TIMEOUT_NS).delay(attempts + 1);
        double limitNs = jitter * Math.min(Math.max(backedOffNs, 3 * latencyNs), TIMEOUT_NS_MAX);
        C newest = calls.isEmpty() ? null : calls.getLast();
        boolean isUsable = newest != null && newest.silentNs() < limitNs && !outdated.contains(newest);
        if (isUsable || sinceAttemptNs < retryNs) {
            return;
        }
        if (hasTried && !throttle.tryAcquire(endpoint, calls.stream().anyMatch(VoterCall::isConnected), nowNs)) {
            return;
        }
        hasTried = true;
        if (calls.size() == 2) {
            drop(calls.get(calls.get(0).silentNs() > LINGER_NS ? 0 : 1));
        }
        attempts++;
        sinceAttemptNs = 0;
        retryNs = 0;
        jitter = random.nextDouble(1, 1.4);
        C call = newCall.get();
        calls.add(call);
        call.open(channels);
    }

    /** Ends the backoff, because the node is known to be back. */
    void retryNow() {
        retryNs = 0;
    }

    /** Replaces the open calls, after a random delay, because the certificates of all brokers may change at once. */
    void renew() {
        outdated.addAll(calls);
        if (voterId >= 0) {
            retryNs = sinceAttemptNs + random.nextLong(TIMEOUT_NS);
        }
    }

    private void drop(C call) {
        calls.remove(call);
        outdated.remove(call);
        call.close();
    }

    void close() {
        calls.forEach(this::drop);
    }
}
