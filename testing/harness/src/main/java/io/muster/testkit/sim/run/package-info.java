/**
 * The simulation of Muster itself: the oracles and trials that a rehearsal of a user's workload does not need. Depends on the
 * testkit's simulator.
 */
@NullMarked
package io.muster.testkit.sim.run;

import org.jspecify.annotations.NullMarked;
