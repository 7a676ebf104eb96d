/** Access to the host program's logging. Depends on no other package of Muster. */
@NullMarked
package io.muster.logging;

import org.jspecify.annotations.NullMarked;
