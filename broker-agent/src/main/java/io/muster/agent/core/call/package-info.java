/** When a call into the application may start, when it is overdue, and when it is repeated. Depends on {@code replica}. */
@NullMarked
package io.muster.agent.core.call;

import org.jspecify.annotations.NullMarked;
