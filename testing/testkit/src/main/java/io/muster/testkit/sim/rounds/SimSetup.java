package io.muster.testkit.sim.rounds;

import io.muster.log.v1.FailurePolicy;
import io.muster.log.v1.OwnershipMode;
import io.muster.log.v1.StateKind;
import io.muster.testkit.sim.work.SimApplication;
import java.util.List;
import java.util.function.Supplier;

/**
 * The setup of a run with a given application.
 *
 * @param application creates the application of one run
 * @param brokers number of brokers; 0 if it depends on the seed
 * @param resources the work
 * @param faults whether there are faults
 */
public record SimSetup(Supplier<SimApplication> application, int brokers, List<Work> resources, boolean faults) {
    /**
     * A resource that is created when the cluster has formed.
     *
     * @param name its name
     * @param partitions partitions
     * @param replicas replicas of each
     * @param state whether replicas hold state of their own
     * @param ownership the ownership mode
     * @param failures its failure policy
     */
    public record Work(
            String name,
            int partitions,
            int replicas,
            StateKind state,
            OwnershipMode ownership,
            FailurePolicy failures) {
        /** With the cluster's failure policy. */
        public Work(String name, int partitions, int replicas, StateKind state, OwnershipMode ownership) {
            this(name, partitions, replicas, state, ownership, FailurePolicy.getDefaultInstance());
        }
    }
}
