package io.muster.testkit.sim.node;

import java.util.List;
import org.jspecify.annotations.Nullable;

/** Finds the voters of a cluster. */
interface Voters {
    List<Integer> ids();

    /** The voter that currently runs on a node; null if there is none, or no such node. */
    @Nullable
    SimVoter running(int node);

    /** Rises when the voters get a log with another id. */
    int logNumber();
}
