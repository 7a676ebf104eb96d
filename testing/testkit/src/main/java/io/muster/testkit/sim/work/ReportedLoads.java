package io.muster.testkit.sim.work;

import io.muster.agent.Ownership;
import io.muster.agent.Partition;

/** The loads that the generated application reports. They belong to the partition, whoever leads it. Not thread-safe. */
public final class ReportedLoads {
    /** Some lie between the coarse steps. */
    private static final double[] LOADS = {8, 1, 1, 1.5, 1, 0.7, 1, 2.6};

    private final SimFeatures features;
    private int shifts;

    public ReportedLoads(SimFeatures features) {
        this.features = features;
    }

    /** Other partitions become the busy ones. */
    public void shift() {
        shifts++;
    }

    void report(Ownership ownership) {
        if (features.has(SimFeature.REPORTED_LOADS)) {
            Partition partition = ownership.partition();
            ownership.reportLoad(
                    LOADS[Math.floorMod(partition.resourceId() + partition.number() + shifts, LOADS.length)]);
        }
    }
}
