package io.muster.testkit;

import io.muster.testkit.sim.work.SimView;
import java.time.Duration;
import java.util.OptionalInt;
import java.util.Set;

/** The cluster as seen by a check. Valid only during the call of the check. */
public final class RehearsedCluster {
    /** The name of the simulated resource. */
    public static final String RESOURCE = "rehearsed";

    private final SimView view;

    RehearsedCluster(SimView view) {
        this.view = view;
    }

    /** Simulated time since the run started. */
    public Duration time() {
        return view.time();
    }

    /** The leader according to the metadata log; empty if there is none now. */
    public OptionalInt leaderOf(int partition) {
        return leaderOf(RESOURCE, partition);
    }

    /** As {@link #leaderOf(int)}, for a resource that was added. */
    public OptionalInt leaderOf(String resource, int partition) {
        return view.leaderOf(resource, partition);
    }

    /** Brokers with a valid ownership at this moment. This scans all ownerships. */
    public Set<Integer> ownersOf(int partition) {
        return ownersOf(RESOURCE, partition);
    }

    /** As {@link #ownersOf(int)}, for a resource that was added. */
    public Set<Integer> ownersOf(String resource, int partition) {
        return view.ownersOf(resource, partition);
    }

    /** Brokers with a running process. */
    public Set<Integer> liveBrokers() {
        return view.liveBrokers();
    }
}
