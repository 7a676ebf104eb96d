/** Helpers for repeated tasks and for waiting threads. Depends on nothing. */
@NullMarked
package io.muster.task;

import org.jspecify.annotations.NullMarked;
