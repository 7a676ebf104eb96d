/**
 * Placement, "water-fill and stay": which broker holds which replica and who leads. Here are the plans for a new resource and for a cluster,
 * and the budget for their moves; they combine {@code rules}, {@code count} and {@code load}. Pure and deterministic; ties go by stable hash.
 */
@NullMarked
package io.muster.controller.placement;

import org.jspecify.annotations.NullMarked;
