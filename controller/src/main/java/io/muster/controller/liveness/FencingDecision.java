package io.muster.controller.liveness;

import io.muster.controller.decide.handover.ExpiredLease;
import io.muster.log.v1.CauseKind;
import org.jspecify.annotations.Nullable;

/**
 * A broker that has to be fenced. From this moment until it is, or until that has failed, it is given no lease.
 *
 * @param broker node id
 * @param epoch its broker epoch
 * @param kind SESSION_TIMEOUT, PROOF_OF_DEATH or GRAY_FAILURE
 * @param reason a sentence
 * @param sinceNs when its session was lost or, if it has one, when it fell due
 * @param lease for SESSION_TIMEOUT, the evidence that its lease is over
 */
public record FencingDecision(
        int broker,
        long epoch,
        CauseKind kind,
        String reason,
        long sinceNs,
        @Nullable ExpiredLease lease) {}
