/**
 * Tests of the package of the same name.
 */
@NullMarked
package io.muster.controller.decide.checkpoint;

import org.jspecify.annotations.NullMarked;
