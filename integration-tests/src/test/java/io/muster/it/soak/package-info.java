/** The parts of the soak that need no cluster: the replicated example as a program under test, its load, and the checks for leaks. */
@NullMarked
package io.muster.it.soak;

import org.jspecify.annotations.NullMarked;
