/** A voter's view of the others: where they listen, and whether the leader's process is dead. */
@NullMarked
package io.muster.voter.peers;

import org.jspecify.annotations.NullMarked;
