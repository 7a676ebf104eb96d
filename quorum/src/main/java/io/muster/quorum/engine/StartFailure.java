package io.muster.quorum.engine;

import io.muster.error.ErrorCode;
import io.muster.error.MusterException;
import io.muster.metadata.storage.StorageDirectory;
import io.muster.net.DirectMemory;
import io.muster.quorum.QuorumSettings;
import io.muster.quorum.files.DiskFailure;
import io.muster.quorum.files.WayBack;
import java.io.IOException;
import java.net.BindException;
import java.util.concurrent.CompletionException;

/** Translates exceptions from the start of Ratis into messages for the operator. Stateless. */
final class StartFailure {
    private StartFailure() {}

    static MusterException explain(Exception error, QuorumSettings settings, StorageDirectory storage) {
        for (Throwable cause = error; cause != null; cause = cause.getCause()) {
            if (cause instanceof MusterException own) {
                return own;
            }
            if (cause instanceof BindException
                    || String.valueOf(cause.getMessage()).startsWith("Failed to bind")) {
                return new MusterException(
                        ErrorCode.UNAVAILABLE,
                        "The quorum listener cannot bind to port " + settings.bindPort() + " (" + cause.getMessage()
                                + "). Another process uses the port, or the address does not belong to this host. "
                                + "Correct quorum.listener.",
                        error);
            }
            if (DirectMemory.isExhausted(cause)) {
                return new MusterException(
                        ErrorCode.FAILED_PRECONDITION,
                        "This voter has too little direct memory to start (" + cause.getMessage() + "). "
                                + DirectMemory.ADVICE,
                        error);
            }
            String text = String.valueOf(cause.getMessage());
            if (cause.getClass().getSimpleName().equals("ChecksumException") || text.contains("corrupted")) {
                return new MusterException(
                        ErrorCode.CORRUPT,
                        "The Raft log in " + storage.raftDirectory() + " is damaged (" + text + "). "
                                + WayBack.of(storage.identity().nodeId()),
                        error);
            }
            if (DiskFailure.isFull(cause)) {
                return new MusterException(
                        ErrorCode.FAILED_PRECONDITION, DiskFailure.sentence(storage.path(), cause), error);
            }
            if (text.contains("NOT_FORMATTED")) {
                return new MusterException(
                        ErrorCode.CORRUPT,
                        "The Raft directory " + storage.raftDirectory()
                                + " has no file with its term and vote. "
                                + WayBack.of(storage.identity().nodeId()),
                        error);
            }
        }
        Throwable root = error;
        while ((root instanceof CompletionException || root instanceof RuntimeException) && root.getCause() != null) {
            root = root.getCause();
        }
        return new MusterException(
                ErrorCode.FAILED_PRECONDITION,
                "The quorum log in " + storage.raftDirectory() + " cannot start: " + root + "."
                        + (root instanceof IOException ? " Check the disk, then start the node." : ""),
                error);
    }
}
