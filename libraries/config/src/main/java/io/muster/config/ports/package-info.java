/** Allocates ports and directories for local clusters. */
@NullMarked
package io.muster.config.ports;

import org.jspecify.annotations.NullMarked;
