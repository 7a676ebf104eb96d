/**
 * Runs of simulated clusters, one for each seed: the phases of a run, the requests to the cluster, and the results. The
 * same seed always gives the same run. Depends on all other packages of the simulator; none of them depends on it.
 */
@NullMarked
package io.muster.testkit.sim.run;

import org.jspecify.annotations.NullMarked;
