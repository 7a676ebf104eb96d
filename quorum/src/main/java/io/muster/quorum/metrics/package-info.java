/**
 * Ratis's own metrics as Micrometer meters, with the names that Prometheus expects. Ratis finds this package through a
 * service loader and does not start without it.
 */
@NullMarked
package io.muster.quorum.metrics;

import org.jspecify.annotations.NullMarked;
