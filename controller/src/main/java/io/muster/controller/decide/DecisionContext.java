package io.muster.controller.decide;

import io.muster.controller.placement.CopyReports;
import io.muster.controller.placement.Evidence;
import io.muster.controller.placement.PlacementRules;

/**
 * What a decision rests on beside the image. With the same image and the same context a command decides the same.
 *
 * @param clockMs the cluster's clock, milliseconds: it never goes back, and no wall clock moves it
 * @param pieceBytes bytes of partition changes from which on the rest is left to the next piece
 * @param rules which broker may get a replica, may lead, and has a share
 * @param evidence which brokers respond, and which copies they confirm
 * @param copies what brokers store of partitions without a leader
 * @param hold whether copying and other irreversible steps wait after a mass failure
 * @param quota how far the metadata may grow
 */
public record DecisionContext(
        long clockMs,
        int pieceBytes,
        PlacementRules rules,
        Evidence evidence,
        CopyReports copies,
        FencingHold hold,
        MetadataQuota quota) {
    /** Without a quota. */
    public DecisionContext(
            long clockMs,
            int pieceBytes,
            PlacementRules rules,
            Evidence evidence,
            CopyReports copies,
            FencingHold hold) {
        this(clockMs, pieceBytes, rules, evidence, copies, hold, MetadataQuota.UNLIMITED);
    }

    /** For a hypothetical cluster, whose brokers confirm whatever the log lists. */
    public DecisionContext(long clockMs, int pieceBytes, PlacementRules rules) {
        this(clockMs, pieceBytes, rules, Evidence.ASSUMED, CopyReports.ASSUMED, FencingHold.NONE);
    }

    /** With the rules that hold in every cluster. */
    public DecisionContext(long clockMs, int pieceBytes) {
        this(clockMs, pieceBytes, PlacementRules.STANDARD);
    }

    /** With the documented size of a piece. */
    public static DecisionContext at(long clockMs) {
        return new DecisionContext(clockMs, PieceLimits.BYTES);
    }

    /** For a decision that changes few partitions, all of them in one batch. */
    public DecisionContext inOnePiece() {
        return new DecisionContext(clockMs, Integer.MAX_VALUE, rules, evidence, copies, hold, quota);
    }

    public DecisionContext withRules(PlacementRules other) {
        return new DecisionContext(clockMs, pieceBytes, other, evidence, copies, hold, quota);
    }

    /** With the reports of real brokers. */
    public DecisionContext withReports(Evidence confirmed, CopyReports reported) {
        return new DecisionContext(clockMs, pieceBytes, rules, confirmed, reported, hold, quota);
    }

    public DecisionContext withHold(FencingHold current) {
        return new DecisionContext(clockMs, pieceBytes, rules, evidence, copies, current, quota);
    }

    public DecisionContext withQuota(MetadataQuota current) {
        return new DecisionContext(clockMs, pieceBytes, rules, evidence, copies, hold, current);
    }
}
