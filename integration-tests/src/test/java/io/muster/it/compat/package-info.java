/** Guards for released interfaces and stored data; see docs/compatibility-guards.md. They need no git history and no distribution. */
@NullMarked
package io.muster.it.compat;

import org.jspecify.annotations.NullMarked;
