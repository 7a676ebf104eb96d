package io.muster.bench.breadth;

import java.util.LinkedHashMap;
import java.util.Map;
import java.util.concurrent.Callable;

/** The times of one cluster, by the title of their row. Not thread-safe. */
final class Timings {
    private static final int READS = 3;
    private static final long LOOP_NS = 3_000_000;

    /** The kinds of rows. Below its floor, a time is mostly noise. */
    enum Kind {
        /** Happens once, and includes commits and the scheduling of several members. */
        EVENT(50),
        /** A request; the quickest of three counts. */
        READ(5),
        /** Answered from memory; the mean of the quickest of three loops counts. */
        CALL(0.001);

        final double floorMs;

        Kind(double floorMs) {
            this.floorMs = floorMs;
        }
    }

    record Time(Kind kind, double ms) {}

    @FunctionalInterface
    interface Step {
        void run() throws Exception;
    }

    final Map<String, Time> rows = new LinkedHashMap<>();

    void event(String title, Step step) {
        rows.put(title, new Time(Kind.EVENT, timeMs(title, step)));
    }

    void read(String title, Step step) {
        double ms = timeMs(title, step);
        for (int i = 1; i < READS; i++) {
            ms = Math.min(ms, timeMs(title, step));
        }
        rows.put(title, new Time(Kind.READ, ms));
    }

    void call(String title, Callable<?> call) throws Exception {
        double ms = Double.MAX_VALUE;
        for (int i = 0; i < READS; i++) {
            long beganNs = System.nanoTime();
            long calls = 0;
            do {
                if (call.call() == null) { // also keeps the JIT compiler from removing the call
                    throw new IllegalStateException(title + " returned null");
                }
                calls++;
            } while (System.nanoTime() - beganNs < LOOP_NS);
            ms = Math.min(ms, (System.nanoTime() - beganNs) / 1e6 / calls);
        }
        rows.put(title, new Time(Kind.CALL, ms));
    }

    private static double timeMs(String title, Step step) {
        long beganNs = System.nanoTime();
        try {
            step.run();
        } catch (Exception e) {
            throw new IllegalStateException("The row '" + title + "' failed", e);
        }
        return (System.nanoTime() - beganNs) / 1e6;
    }
}
