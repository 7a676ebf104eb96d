/**
 * The metadata log of one voter: Ratis's server, the state machine that applies committed entries, and snapshots. It
 * assembles the other packages of the quorum, so it may depend on all of them.
 */
@NullMarked
package io.muster.quorum.engine;

import org.jspecify.annotations.NullMarked;
