/**
 * Makes routes of a feed: keeps the newest image, tells watchers what has changed, and proves how old it is at most. Members and
 * spectators share it. Depends on {@code feed} and {@code io.muster.routes}.
 */
@NullMarked
package io.muster.client.follow;

import org.jspecify.annotations.NullMarked;
