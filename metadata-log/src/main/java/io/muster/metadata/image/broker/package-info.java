/** Immutable broker state in the metadata image. */
@NullMarked
package io.muster.metadata.image.broker;

import org.jspecify.annotations.NullMarked;
