package io.muster.testkit.sim.rounds;

import io.muster.testkit.sim.nemesis.FaultKind;
import io.muster.testkit.sim.node.ClusterShape;
import java.util.Set;
import java.util.SplittableRandom;

/**
 * The parameters of one run, derived from its seed.
 *
 * @param shape the cluster
 * @param mix the enabled features, faults and commands
 * @param faultEveryMs mean pause between faults
 * @param requestEveryMs mean pause between the operator's requests
 */
public record SimPlan(ClusterShape shape, Mix mix, long faultEveryMs, long requestEveryMs) {
    /** Some runs have many faults at the same time; in others, each fault has time to show its consequences. */
    private static final double RAREST_TO_DENSEST = 50;

    private static final long DENSEST_FAULTS_MS = 2000;

    /** With the seed's own mix. Faults and requests are more frequent, so that rare ones meet. */
    public static SimPlan of(long seed) {
        return withFaults(seed, Set.of());
    }

    /** As {@link #of(long)}, with these faults enabled too. */
    public static SimPlan withFaults(long seed, Set<FaultKind> required) {
        SimPlan plan = of(seed, Mix.draw(seed, required));
        return new SimPlan(plan.shape, plan.mix, 1000 + plan.faultEveryMs / 4, plan.requestEveryMs / 4);
    }

    public static SimPlan of(long seed, Mix mix) {
        SplittableRandom random = new SplittableRandom(seed);
        int voters = random.nextInt(4) == 0 ? 5 : 3;
        boolean combined = random.nextBoolean();
        int brokers = random.nextInt(12) == 0 ? 12 + random.nextInt(19) : 2 + random.nextInt(6);
        ClusterShape shape = new ClusterShape(
                seed,
                voters,
                Math.max(brokers, combined ? voters : 2),
                combined,
                random.nextLong(5000),
                random.nextBoolean() ? 10_000 : 300_000);
        return new SimPlan(
                shape,
                mix,
                (long) (DENSEST_FAULTS_MS * Math.pow(RAREST_TO_DENSEST, random.nextDouble())),
                2000 + random.nextLong(10_000));
    }

    SimPlan withBrokers(int count) {
        return new SimPlan(shape.withBrokers(count), mix, faultEveryMs, requestEveryMs);
    }
}
