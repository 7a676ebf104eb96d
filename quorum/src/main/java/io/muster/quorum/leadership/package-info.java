/**
 * Leadership of the quorum: how closely the followers follow, when connections are replaced, and when leadership is transferred or taken over before
 * an election timeout. Depends on {@code wire}.
 */
@NullMarked
package io.muster.quorum.leadership;

import org.jspecify.annotations.NullMarked;
