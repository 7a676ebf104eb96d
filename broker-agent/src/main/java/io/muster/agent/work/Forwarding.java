package io.muster.agent.work;

import io.muster.agent.Partition;
import io.muster.agent.Workload;
import org.jspecify.annotations.Nullable;

/** A workload that only passes calls on. It overrides every method, so {@link Application} asks it which workload is behind it. */
public interface Forwarding extends Restricted {
    /** The workload that gets the calls for the partition; null if there is none. */
    @Nullable
    Workload targetOf(Partition partition);
}
