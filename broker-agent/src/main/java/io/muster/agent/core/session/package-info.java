/**
 * The broker's connections to the voters: its session with the controller, the feed and lease requests. Depends on {@code base} and
 * {@code port}.
 */
@NullMarked
package io.muster.agent.core.session;

import org.jspecify.annotations.NullMarked;
