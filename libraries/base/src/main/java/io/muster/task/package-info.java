/** Thread pools, periodic tasks, waits and backoff. Depends on {@code io.muster.logging}. */
@NullMarked
package io.muster.task;

import org.jspecify.annotations.NullMarked;
