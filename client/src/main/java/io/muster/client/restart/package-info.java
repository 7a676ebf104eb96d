/**
 * The rolling restart of a cluster, behind {@code muster restart}. {@link io.muster.client.restart.RestartPlan} is the order, a pure function of what the
 * cluster says; {@link io.muster.client.restart.RollingRestart} carries it out. Depends on {@link io.muster.client.MusterAdmin}.
 */
@NullMarked
package io.muster.client.restart;

import org.jspecify.annotations.NullMarked;
