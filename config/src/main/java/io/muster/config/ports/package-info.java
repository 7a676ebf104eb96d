/** Allocates loopback ports for local clusters. */
@NullMarked
package io.muster.config.ports;

import org.jspecify.annotations.NullMarked;
