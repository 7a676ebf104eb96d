package io.muster.net;

import io.muster.logging.SafeLogger;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicLong;
import org.jspecify.annotations.Nullable;

/** Reports that the JVM's direct memory is exhausted. Netty and gRPC only close the connection that needed it. Thread-safe. */
public final class DirectMemory {
    /** What an operator should do about it. */
    public static final String ADVICE = "Raise -XX:MaxDirectMemorySize; see docs/sizing.md#memory-outside-the-heap.";

    /** The JDK copies each read or write of a file or socket through direct memory of that size, and keeps that for the thread. */
    public static final int IO_BYTES_MAX = 64 << 10;

    /** A full TLS record is a little larger, and would take twice its size. */
    private static final int ROUNDED_BYTES_MAX = 16 << 10;

    private static final SafeLogger LOG = SafeLogger.of(DirectMemory.class);
    private static final long LOG_INTERVAL_NS = TimeUnit.SECONDS.toNanos(10);
    private static final AtomicLong loggedNs = new AtomicLong(System.nanoTime() - LOG_INTERVAL_NS);

    private DirectMemory() {}

    /**
     * The capacity to ask Netty's pool for. The pool has about forty classes of small sizes, and never frees the last pages of one. So small
     * buffers are rounded up to a power of two.
     */
    public static int pooledSize(int wanted, int max) {
        int size = wanted <= 1 || wanted > ROUNDED_BYTES_MAX ? wanted : Integer.highestOneBit(wanted - 1) << 1;
        return Math.min(size, max);
    }

    /** Whether the JDK or Netty has thrown this for a lack of direct memory. Only the text distinguishes that from a full heap. */
    public static boolean isExhausted(Throwable error) {
        return error instanceof OutOfMemoryError
                && String.valueOf(error.getMessage()).contains("irect");
    }

    /** Logs the failure of a connection if it is for a lack of direct memory, at most once in ten seconds. */
    public static void logIfExhausted(@Nullable Throwable error) {
        if (error == null || !isExhausted(error)) {
            return;
        }
        long nowNs = System.nanoTime();
        long lastNs = loggedNs.get();
        if (nowNs - lastNs >= LOG_INTERVAL_NS && loggedNs.compareAndSet(lastNs, nowNs)) {
            LOG.error("A connection failed for lack of direct memory ({}). {}", error.getMessage(), ADVICE);
        }
    }
}
