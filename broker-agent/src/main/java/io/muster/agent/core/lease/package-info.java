/**
 * The broker's lease, the clock that measures it, and the tenure that all of its ownerships share. Depends on {@code base}.
 */
@NullMarked
package io.muster.agent.core.lease;

import org.jspecify.annotations.NullMarked;
