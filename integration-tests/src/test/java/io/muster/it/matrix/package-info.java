/**
 * Every kind of application through every event, on real threads and the public API. An application is a row of {@code Applications}, and an
 * event a constant of {@code Event}. {@code Trial} has the checks that all cells share.
 */
@NullMarked
package io.muster.it.matrix;

import org.jspecify.annotations.NullMarked;
