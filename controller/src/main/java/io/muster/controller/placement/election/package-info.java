/**
 * Who leads a partition now, and when none needs to. Depends on {@code rules}.
 */
@NullMarked
package io.muster.controller.placement.election;

import org.jspecify.annotations.NullMarked;
