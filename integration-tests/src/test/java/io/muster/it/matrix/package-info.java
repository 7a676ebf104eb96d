/**
 * Every kind of application through every event, on real threads and the public API. An application is a row of {@code Applications}, and an
 * event a constant of {@code Event}. {@code Trial} has the checks that all cells share. An {@code Incident} has a cluster of its own.
 *
 * <p>An {@code Experiment} records what the applications experience, and also runs on the jars of an earlier release. So the classes that it uses
 * need no test library, and ask {@code Api} before they call a newer method.
 */
@NullMarked
package io.muster.it.matrix;

import org.jspecify.annotations.NullMarked;
