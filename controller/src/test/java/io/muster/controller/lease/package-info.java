/**
 * Tests of the package of the same name.
 */
@NullMarked
package io.muster.controller.lease;

import org.jspecify.annotations.NullMarked;
