/**
 * The environment of a simulated cluster: virtual time, machines with clocks and disks, processes that pause and die,
 * and a network that delays and loses messages and resets connections. Depends on no other package of Muster.
 */
@NullMarked
package io.muster.testkit.sim.world;

import org.jspecify.annotations.NullMarked;
