/** Voters: their changes, recovery and memory. */
@NullMarked
package io.muster.it.quorum;

import org.jspecify.annotations.NullMarked;
