/** Kinds of applications on real members, and the programs of the guides. */
@NullMarked
package io.muster.it.applications;

import org.jspecify.annotations.NullMarked;
