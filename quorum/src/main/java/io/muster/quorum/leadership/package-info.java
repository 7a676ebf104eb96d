/**
 * Leadership of the quorum: how closely the followers follow, when connections are replaced, when leadership is transferred, and
 * when an election starts. Depends on {@code durability} and {@code wire}.
 */
@NullMarked
package io.muster.quorum.leadership;

import org.jspecify.annotations.NullMarked;
