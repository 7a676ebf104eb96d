/**
 * Tests of the package of the same name, through the decisions that apply its rules.
 */
@NullMarked
package io.muster.controller.decide.copies;

import org.jspecify.annotations.NullMarked;
