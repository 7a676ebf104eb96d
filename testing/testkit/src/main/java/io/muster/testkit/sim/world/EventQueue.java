package io.muster.testkit.sim.world;

import java.util.PriorityQueue;

/**
 * The events in virtual time. Events with the same time happen in the order in which they were added. Not thread-safe.
 */
public final class EventQueue {
    private static final long MIX = 0x9E3779B97F4A7C15L;

    private static final class Event implements Comparable<Event> {
        private final long atNs;
        private final long number;
        private final Runnable action;

        Event(long atNs, long number, Runnable action) {
            this.atNs = atNs;
            this.number = number;
            this.action = action;
        }

        @Override
        public int compareTo(Event other) {
            return atNs != other.atNs ? Long.compare(atNs, other.atNs) : Long.compare(number, other.number);
        }
    }

    private final PriorityQueue<Event> events = new PriorityQueue<>();
    private long nowNs;
    private long added;
    private long done;
    private long hash;

    /** True time: nanoseconds since the start of the run. */
    public long nowNs() {
        return nowNs;
    }

    /** Number of events so far. */
    public long done() {
        return done;
    }

    /** A hash of all events and their times, in order. If two runs differ anywhere, their hashes differ soon after. */
    public long hash() {
        return hash;
    }

    /** Adds a value to the hash. */
    public void mix(long value) {
        hash = (Long.rotateLeft(hash, 29) ^ value) * MIX;
    }

    public void after(long delayNs, Runnable action) {
        events.add(new Event(nowNs + Math.max(0, delayNs), added++, action));
    }

    /** Runs the next event if it is due by {@code untilNs}; otherwise advances the time to {@code untilNs}. */
    public boolean step(long untilNs) {
        Event next = events.peek();
        if (next == null || next.atNs > untilNs) {
            nowNs = Math.max(nowNs, untilNs);
            return false;
        }
        events.remove();
        nowNs = next.atNs;
        done++;
        mix(nowNs ^ Long.rotateLeft(next.number, 40));
        next.action.run();
        return true;
    }
}
