/**
 * The invariants of docs/architecture.md: {@link io.muster.testkit.invariant.Invariants} checks a simulated cluster
 * step by step, or the log of a real one. Pure.
 */
@NullMarked
package io.muster.testkit.invariant;

import org.jspecify.annotations.NullMarked;
