package io.muster.testkit.sim.node;

import io.muster.testkit.sim.work.SimFeatures;
import io.muster.testkit.sim.world.SimWorld;

/**
 * The objects that all parts of one cluster share.
 *
 * @param world the simulated world
 * @param checks the checks after each step
 * @param bugs bugs that a test adds
 * @param settings their configuration
 * @param features the enabled and the used features
 * @param decisions makes the decisions of the controllers
 */
record Shared(
        SimWorld world,
        StepChecks checks,
        PlantedBugs bugs,
        SimSettings settings,
        SimFeatures features,
        SimDecisions decisions) {}
