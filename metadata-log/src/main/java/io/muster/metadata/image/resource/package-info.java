/** Immutable resource definitions and their indexes. */
@NullMarked
package io.muster.metadata.image.resource;

import org.jspecify.annotations.NullMarked;
