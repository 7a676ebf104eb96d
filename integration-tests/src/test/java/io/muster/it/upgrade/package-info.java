/** Upgrades from the last release, and rollbacks. */
@NullMarked
package io.muster.it.upgrade;

import org.jspecify.annotations.NullMarked;
