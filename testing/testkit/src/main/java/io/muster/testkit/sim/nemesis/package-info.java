/**
 * The faults of a simulated cluster: one class for each kind of component that fails, and {@link
 * io.muster.testkit.sim.nemesis.Nemesis}, which chooses the faults and repairs everything at the end. Depends on the
 * nodes.
 */
@NullMarked
package io.muster.testkit.sim.nemesis;

import org.jspecify.annotations.NullMarked;
