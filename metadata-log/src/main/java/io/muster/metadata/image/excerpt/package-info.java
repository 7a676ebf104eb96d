/** Computes the part of the image that each broker receives. */
@NullMarked
package io.muster.metadata.image.excerpt;

import org.jspecify.annotations.NullMarked;
