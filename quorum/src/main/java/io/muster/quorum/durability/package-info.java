/**
 * Protects what a voter must never lose: its term, its vote and the entries that it acknowledged. They are on its disk
 * before another voter learns of them, and each start checks that they are still there. Depends on {@code files} and
 * {@code wire}.
 */
@NullMarked
package io.muster.quorum.durability;

import org.jspecify.annotations.NullMarked;
