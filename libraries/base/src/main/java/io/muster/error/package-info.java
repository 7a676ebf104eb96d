/** Public API: Muster's exception and its error codes. Depends on nothing. */
@NullMarked
package io.muster.error;

import org.jspecify.annotations.NullMarked;
