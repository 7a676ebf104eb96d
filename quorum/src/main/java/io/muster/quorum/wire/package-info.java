/**
 * Muster's ids, log entries and messages in Ratis's own types, and back. Depends on {@code io.muster.quorum} and on the record codec.
 */
@NullMarked
package io.muster.quorum.wire;

import org.jspecify.annotations.NullMarked;
