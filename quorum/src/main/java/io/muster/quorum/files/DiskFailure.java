package io.muster.quorum.files;

import io.muster.error.ErrorCode;
import io.muster.error.MusterException;
import java.nio.file.Path;

/** Describes why a disk cannot be written. Stateless. */
public final class DiskFailure {
    private DiskFailure() {}

    /**
     * The exception for a failed write. A full disk is not a defect, so that message has no cause attached; any other
     * failure keeps its cause.
     */
    public static Throwable causeOf(String sentence, Throwable cause) {
        return isFull(cause) ? new MusterException(ErrorCode.FAILED_PRECONDITION, sentence, cause) : cause;
    }

    /** What happened to a directory, and what to do about it. */
    public static String sentence(Path directory, Throwable cause) {
        return isFull(cause)
                ? "The disk of " + directory + " is full. Free space, then start the node."
                : "Directory " + directory + " cannot be written (" + cause + "); check the disk.";
    }

    public static boolean isFull(Throwable error) {
        for (Throwable cause = error; cause != null; cause = cause.getCause()) {
            String text = String.valueOf(cause.getMessage());
            if (text.contains("No space left on device") || text.contains("NO_SPACE")) {
                return true;
            }
        }
        return false;
    }
}
