/**
 * The work on simulated brokers: a real application, or a generated one that writes to a shared storage, and the faults
 * of calls into it. Depends on the world, the invariants and the agent's calls, but not on the controller or its
 * sessions.
 */
@NullMarked
package io.muster.testkit.sim.work;

import org.jspecify.annotations.NullMarked;
