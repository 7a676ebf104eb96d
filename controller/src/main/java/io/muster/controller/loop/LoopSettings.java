package io.muster.controller.loop;

import io.muster.controller.decide.PieceLimits;
import io.muster.error.ErrorCode;
import io.muster.error.MusterException;

/**
 * What the decision loop is told. No operator needs to change any of it, so these are no config keys.
 *
 * @param maxQueue commands that may wait for a decision
 * @param entriesInFlightMax log entries under way at once; what queues up meanwhile becomes the next entry
 * @param batchesPerEntryMax most batches of one log entry
 * @param bytesPerEntryMax bytes above which a log entry takes no further batch
 * @param bytesPerPieceMax bytes of partition changes from which on a decision leaves the rest to its next piece
 */
public record LoopSettings(
        int maxQueue, int entriesInFlightMax, int batchesPerEntryMax, int bytesPerEntryMax, int bytesPerPieceMax) {
    /** The system property with which tests make pieces smaller. */
    private static final String PIECE_BYTES = "muster.decision.piece.bytes";

    /** The limits in production. */
    public static final LoopSettings DEFAULTS = new LoopSettings(10_000, 4, 1024, 200_000, PieceLimits.BYTES);

    /** The defaults, unless a test of whole nodes has made pieces smaller by a system property. */
    public static LoopSettings fromSystemProperties() {
        return DEFAULTS.withBytesPerPieceMax(Integer.getInteger(PIECE_BYTES, PieceLimits.BYTES));
    }

    /** @throws MusterException INVALID_ARGUMENT if a piece would not fit a log entry */
    public LoopSettings {
        if (bytesPerPieceMax < 1 || bytesPerPieceMax > PieceLimits.MOST_BYTES) {
            throw new MusterException(
                    ErrorCode.INVALID_ARGUMENT,
                    PIECE_BYTES + " is " + bytesPerPieceMax + "; it must be between 1 and " + PieceLimits.MOST_BYTES
                            + ", or a piece does not fit a log entry.");
        }
    }

    public LoopSettings withBytesPerPieceMax(int bytes) {
        return new LoopSettings(maxQueue, entriesInFlightMax, batchesPerEntryMax, bytesPerEntryMax, bytes);
    }
}
