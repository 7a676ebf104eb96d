/**
 * Public API: {@link io.muster.testkit.Rehearsal} runs your workload in simulated clusters that break, and {@link
 * io.muster.testkit.FakeOwnership} serves unit tests. The packages below are internal, except {@code io.muster.testkit.cluster}.
 */
@NullMarked
package io.muster.testkit;

import org.jspecify.annotations.NullMarked;
