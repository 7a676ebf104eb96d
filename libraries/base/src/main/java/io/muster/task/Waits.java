package io.muster.task;

import java.time.Duration;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.TimeUnit;
import java.util.function.BooleanSupplier;

/** Waits with a deadline. Stateless. */
public final class Waits {
    /** The longest wait, 146 years. Its deadline can still be compared with {@link System#nanoTime}. */
    private static final long LONGEST_NS = Long.MAX_VALUE / 2;

    private static final long LOOK_MS = 10;

    private Waits() {}

    /** {@code time} in nanoseconds: never negative, and {@link #LONGEST_NS} for whatever is longer, such as "for ever". */
    public static long nanos(Duration time) {
        if (time.isNegative()) {
            return 0;
        }
        boolean fits = time.getSeconds() < TimeUnit.NANOSECONDS.toSeconds(LONGEST_NS);
        return fits ? time.toNanos() : LONGEST_NS;
    }

    /** The {@link System#nanoTime} at which a wait of {@code time} ends if it begins now. */
    public static long deadlineNs(Duration time) {
        return System.nanoTime() + nanos(time);
    }

    /**
     * Looks every few milliseconds whether {@code condition} holds. A timeout of zero or less looks once.
     *
     * @return false if the timeout passed first
     */
    public static boolean until(BooleanSupplier condition, Duration timeout) throws InterruptedException {
        long deadlineNs = deadlineNs(timeout);
        while (!condition.getAsBoolean()) {
            if (System.nanoTime() - deadlineNs >= 0) {
                return false;
            }
            Thread.sleep(LOOK_MS);
        }
        return true;
    }

    /**
     * Waits for {@code latch} until {@code deadlineNs} ({@link System#nanoTime}), even if this thread is interrupted;
     * the interrupt status is restored for the caller.
     *
     * @return false if the deadline passed first
     */
    public static boolean uninterruptibly(CountDownLatch latch, long deadlineNs) {
        boolean interrupted = false;
        try {
            while (true) {
                try {
                    return latch.await(Math.max(0, deadlineNs - System.nanoTime()), TimeUnit.NANOSECONDS);
                } catch (InterruptedException e) {
                    interrupted = true;
                }
            }
        } finally {
            if (interrupted) {
                Thread.currentThread().interrupt();
            }
        }
    }
}
