package io.muster.security;

import io.muster.logging.SafeLogger;
import io.muster.text.OneLine;
import java.net.InetSocketAddress;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.TimeUnit;
import java.util.function.BiConsumer;
import javax.net.ssl.SSLHandshakeException;
import org.jspecify.annotations.Nullable;

/** Tells of refused callers: each refusal is counted, and one a minute is logged for each caller. Thread-safe. */
public final class Refusals {
    /** What a caller is refused that does not get as far as a call. */
    public static final String HANDSHAKE = "handshake";

    private static final SafeLogger LOG = SafeLogger.of(Refusals.class);
    private static final long SAY_SO_AGAIN_NS = TimeUnit.MINUTES.toNanos(1);
    private static final int CALLERS_REMEMBERED_MAX = 1_000;
    private static final int REASON_CHARS_MAX = 500;
    /** The JDK's message for the unencrypted two-byte alert of a client that closes the connection before the server's hello arrives. */
    private static final String CANCELLED = "AEAD cipher fragment (2)";

    private final BiConsumer<String, String> counter;
    /** When a refusal of a caller was logged last; {@link System#nanoTime}. */
    private final Map<String, Long> saidNs = new ConcurrentHashMap<>();

    /** @param counter told the kind of the caller ("node", "none") and the method of each refused call, or "handshake" */
    public Refusals(BiConsumer<String, String> counter) {
        this.counter = counter;
    }

    /**
     * Why one side has refused the other in a handshake, in the words of the innermost cause; empty if a connection just broke.
     *
     * @param failure what the connection ended with
     */
    public static Optional<String> ofHandshake(Throwable failure) {
        boolean isRefusal = false;
        Throwable cause = failure;
        while (true) {
            isRefusal |= cause instanceof SSLHandshakeException;
            if (cause.getCause() == null) {
                String why = String.valueOf(cause.getMessage());
                return isRefusal && !why.contains(CANCELLED) ? Optional.of(why) : Optional.empty();
            }
            cause = cause.getCause();
        }
    }

    /**
     * A caller was refused.
     *
     * @param caller whom its certificate names, if it has shown one that counts
     * @param method what it has called, "package.Service/Method", or {@link #HANDSHAKE}
     * @param from its address
     * @param why for an operator
     */
    public void add(Optional<Principal> caller, String method, @Nullable Object from, String why) {
        counter.accept(caller.map(known -> known.kind().word()).orElse("none"), method);
        String name = caller.map(Principal::toString)
                .orElseGet(() -> from instanceof InetSocketAddress address ? address.getHostString() : "");
        long nowNs = System.nanoTime();
        Long lastNs = saidNs.get(name);
        if (lastNs != null && nowNs - lastNs < SAY_SO_AGAIN_NS) {
            return;
        }
        if (saidNs.size() >= CALLERS_REMEMBERED_MAX) {
            saidNs.clear();
        }
        saidNs.put(name, nowNs);
        LOG.warn("Refused {} from {}: {}", method, String.valueOf(from), OneLine.of(why, REASON_CHARS_MAX));
    }
}
