/**
 * The voters' log in memory, driven as Raft would drive it, with elections, commits, lagging voters, and disks that are
 * slow or have lost data. Depends on the world and on the module {@code metadata-log}, but not on the controller or the
 * brokers.
 */
@NullMarked
package io.muster.testkit.sim.quorum;

import org.jspecify.annotations.NullMarked;
