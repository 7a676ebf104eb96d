/**
 * Runs of simulated clusters, one for each seed: the rounds of a run, the requests to the cluster, and the results. The
 * same seed always gives the same run. Depends on all other packages of the testkit's simulator.
 */
@NullMarked
package io.muster.testkit.sim.rounds;

import org.jspecify.annotations.NullMarked;
