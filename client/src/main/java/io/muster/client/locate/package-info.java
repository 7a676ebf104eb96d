/** Finds the controller and makes calls to it. Depends on {@code transport}. */
@NullMarked
package io.muster.client.locate;

import org.jspecify.annotations.NullMarked;
