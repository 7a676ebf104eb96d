/**
 * The nodes of a simulated cluster: the real controller, its sessions and the real agent core, each in a simulated
 * process, and {@link io.muster.testkit.sim.node.SimCluster}, which starts and stops them. Depends on the world, the
 * quorum and the work, but not on the faults or on the operator.
 */
@NullMarked
package io.muster.testkit.sim.node;

import org.jspecify.annotations.NullMarked;
