/**
 * The state of one replica on this broker: what the image asks of it, how far the application is, and its next call. Depends on {@code port} and the
 * packages below it.
 */
@NullMarked
package io.muster.agent.core.replica;

import org.jspecify.annotations.NullMarked;
