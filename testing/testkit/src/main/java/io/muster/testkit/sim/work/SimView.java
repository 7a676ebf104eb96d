package io.muster.testkit.sim.work;

import java.time.Duration;
import java.util.OptionalInt;
import java.util.Set;

/** A simulated cluster as seen by a check. Valid only during the call of the check. */
public interface SimView {
    /** Simulated time since the run began. */
    Duration time();

    /** The leader according to the log; empty if there is none, or no such partition. */
    OptionalInt leaderOf(String resource, int partition);

    /** Brokers with a valid ownership at this moment; at most one, unless the storage checks the token. */
    Set<Integer> ownersOf(String resource, int partition);

    /** Brokers with a running process. */
    Set<Integer> liveBrokers();
}
