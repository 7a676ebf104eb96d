/**
 * Decides whether a voter may take part in the quorum. It may only if its directory still holds everything that the
 * other voters know about it. {@code StartDecision} is pure; {@code VoterAdmission} exchanges the questions and
 * replies. Depends on {@code durability}, {@code files} and {@code recovery}.
 */
@NullMarked
package io.muster.quorum.admission;

import org.jspecify.annotations.NullMarked;
