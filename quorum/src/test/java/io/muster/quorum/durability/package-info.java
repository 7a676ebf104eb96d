@NullMarked
package io.muster.quorum.durability;

import org.jspecify.annotations.NullMarked;
