/** The evidence that this process is a broken version, for readiness and the rollout gate. Depends on {@code replica}. */
@NullMarked
package io.muster.agent.core.rollout;

import org.jspecify.annotations.NullMarked;
