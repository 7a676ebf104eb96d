/**
 * The ready set of a replicated partition: the followers' positions, the leader's proposals, and the delivery of views. Depends on {@code base}.
 */
@NullMarked
package io.muster.agent.core.readyset;

import org.jspecify.annotations.NullMarked;
