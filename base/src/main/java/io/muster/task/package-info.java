/** Thread pools, periodic tasks and waits. Depends on {@code io.muster.logging}. */
@NullMarked
package io.muster.task;

import org.jspecify.annotations.NullMarked;
