/** Judges a cluster from outside, for the status page and the command line. Uses {@code MusterAdmin} only. */
@NullMarked
package io.muster.client.status;

import org.jspecify.annotations.NullMarked;
