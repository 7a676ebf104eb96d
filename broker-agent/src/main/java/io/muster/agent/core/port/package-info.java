/**
 * What the core shares with its shell and the application's threads: outputs, listeners, callbacks, and the handles of ownerships and
 * preparations. Depends on {@code base}, {@code lease} and {@code readyset}.
 */
@NullMarked
package io.muster.agent.core.port;

import org.jspecify.annotations.NullMarked;
