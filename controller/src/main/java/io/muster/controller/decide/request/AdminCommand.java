package io.muster.controller.decide.request;

import com.google.protobuf.Message;
import io.muster.controller.decide.Command;
import io.muster.metadata.image.MetadataImage;

/**
 * A command that a client asked for, with the request as it came: two requests under one id can be told apart.
 *
 * @param <R> the reply
 */
public interface AdminCommand<R> extends Command<R> {
    /** The request, its options included. */
    Message request();

    /**
     * True if the first piece of this decides everything, so that whoever is the controller carries out the rest. The answer is then
     * kept with the first piece, otherwise with the last.
     */
    default boolean isDecidedByFirstPiece() {
        return false;
    }

    /** True if the request takes effect outside the log, so its cause and its answer are kept although it has no records. */
    default boolean isKeptWithoutRecords() {
        return false;
    }

    /**
     * Checks that a request that was decided earlier is carried out by now.
     *
     * @throws io.muster.error.MusterException OVERLOADED or UNKNOWN_OUTCOME if it is not; a retry gets the answer later
     */
    default void checkCarriedOut(MetadataImage image) {}
}
