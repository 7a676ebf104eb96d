/**
 * Ownerships from their start to their end: consent to a move, waits for guarded actions, release timeouts and the last saves. Depends on
 * {@code replica}.
 */
@NullMarked
package io.muster.agent.core.handover;

import org.jspecify.annotations.NullMarked;
