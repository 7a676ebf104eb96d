/**
 * An in-memory quorum that is driven step by step, for simulations and for unit tests of code that uses the log. It is
 * not an implementation of Raft but a model of what users of a Raft log can experience: lost tails, unknown outcomes,
 * late entries, stale leaders, lagging followers and snapshots. Pure: it has no threads and no clock, and its driver
 * decides what happens when.
 */
@NullMarked
package io.muster.metadata.log.memory;

import org.jspecify.annotations.NullMarked;
