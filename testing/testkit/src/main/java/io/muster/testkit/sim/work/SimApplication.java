package io.muster.testkit.sim.work;

import io.muster.agent.Workload;
import io.muster.metadata.image.Applied;

/** A real application in a simulated cluster, one for each run. All methods are called on the run's single thread. */
public interface SimApplication {
    /** Creates the workload for a broker process that has just started. */
    Workload start(SimHost host);

    /** Called with each committed batch. If it throws, the run fails. */
    default void committed(Applied applied) {}

    /** Called after each event. If it throws, the run fails. */
    default void stepped(SimView cluster) {}

    /** Called when the faults have ended and the cluster has converged. If it throws, the run fails. */
    default void converged(SimView cluster) {}
}
