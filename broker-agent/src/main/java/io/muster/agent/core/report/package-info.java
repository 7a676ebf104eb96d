/**
 * What heartbeats tell the controller, and repeat for a new one. Depends on {@code session}, {@code replica}, {@code call}, {@code handover} and {@code rollout}.
 */
@NullMarked
package io.muster.agent.core.report;

import org.jspecify.annotations.NullMarked;
