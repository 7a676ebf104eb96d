package io.muster.controller.decide;

import io.muster.controller.placement.AllocationLimits;
import io.muster.controller.placement.rules.BrokerIndex;
import io.muster.controller.placement.rules.PlacementRules;
import io.muster.metadata.image.MetadataImage;

/**
 * The inputs of a decision, an explanation or a forecast, apart from the image. The same image and context give the same result.
 *
 * @param clockMs the cluster's clock, milliseconds: it never goes back, and no wall clock moves it
 * @param pieceBytes bytes of partition changes from which on the rest is left to the next piece
 * @param rules which broker may get a replica, may lead, and has a share
 * @param evidence which brokers respond, and which copies they confirm
 * @param copies what brokers store of partitions without a leader
 * @param hold whether copying and other irreversible steps wait after a mass failure
 * @param limits the limits of moves, and the replacement delay
 * @param quota how far the metadata may grow
 */
public record DecisionContext(
        long clockMs,
        int pieceBytes,
        PlacementRules rules,
        Evidence evidence,
        CopyReports copies,
        FencingHold hold,
        AllocationLimits limits,
        MetadataQuota quota) {
    /** For a hypothetical cluster with the default settings, whose brokers confirm whatever the log lists. */
    public DecisionContext(long clockMs, int pieceBytes) {
        this(
                clockMs,
                pieceBytes,
                PlacementRules.STANDARD,
                Evidence.ASSUMED,
                CopyReports.ASSUMED,
                FencingHold.NONE,
                AllocationLimits.DEFAULTS,
                MetadataQuota.UNLIMITED);
    }

    /** With the documented size of a piece. */
    public static DecisionContext at(long clockMs) {
        return new DecisionContext(clockMs, PieceLimits.BYTES);
    }

    /** The brokers as every allocation sees them. During a fencing hold, silent ones get nothing, and no replica is given up. */
    public BrokerIndex brokers(MetadataImage image) {
        BrokerIndex brokers = new BrokerIndex(
                image, rules, evidence.recentFailures(), hold.isActive() ? null : limits.replacementDelay(), clockMs);
        hold.excluded().forEach(id -> brokers.setLive(id, false));
        return brokers;
    }

    public DecisionContext withLimits(AllocationLimits current) {
        return new DecisionContext(clockMs, pieceBytes, rules, evidence, copies, hold, current, quota);
    }

    /** For a decision that changes few partitions, all of them in one batch. */
    public DecisionContext inOnePiece() {
        return new DecisionContext(clockMs, Integer.MAX_VALUE, rules, evidence, copies, hold, limits, quota);
    }

    public DecisionContext withRules(PlacementRules other) {
        return new DecisionContext(clockMs, pieceBytes, other, evidence, copies, hold, limits, quota);
    }

    /** With the reports of real brokers. */
    public DecisionContext withReports(Evidence confirmed, CopyReports reported) {
        return new DecisionContext(clockMs, pieceBytes, rules, confirmed, reported, hold, limits, quota);
    }

    public DecisionContext withHold(FencingHold current) {
        return new DecisionContext(clockMs, pieceBytes, rules, evidence, copies, current, limits, quota);
    }

    public DecisionContext withQuota(MetadataQuota current) {
        return new DecisionContext(clockMs, pieceBytes, rules, evidence, copies, hold, limits, current);
    }
}
