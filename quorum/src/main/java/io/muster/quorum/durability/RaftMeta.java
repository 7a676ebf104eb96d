package io.muster.quorum.durability;

import io.muster.error.ErrorCode;
import io.muster.error.MusterException;
import io.muster.metadata.storage.DurableFiles;
import io.muster.quorum.files.RaftFiles;
import java.io.IOException;
import java.io.StringReader;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Optional;
import java.util.Properties;

/**
 * The file {@code raft-meta} of Ratis: term and vote. It has no checksum.
 *
 * @param term the Raft term
 * @param votedFor Raft id of the voter that this one voted for in that term; empty for none
 */
public record RaftMeta(long term, String votedFor) {
    public static final String FILE = "raft-meta";

    /** No voter has this id, so no candidate gets a vote in this term. */
    static RaftMeta withVoteSpent(long term) {
        return new RaftMeta(term, "unknown");
    }

    boolean hasVote() {
        return !votedFor.isEmpty();
    }

    /** Replaces the file durably. A failed write keeps the previous one. */
    public void write(Path current) throws IOException {
        String text = "term=" + term + "\nvotedFor=" + votedFor + "\n";
        DurableFiles.write(current.resolve(FILE), text.getBytes(StandardCharsets.ISO_8859_1));
    }

    static boolean isEmpty(Path current) throws IOException {
        return RaftFiles.isEmptied(current.resolve(FILE));
    }

    /**
     * Reads it; empty if there is none.
     *
     * @param current the directory that Ratis calls {@code current}
     * @throws MusterException CORRUPT if the file does not have Ratis's format
     */
    static Optional<RaftMeta> read(Path current) {
        Path file = current.resolve(FILE);
        if (!Files.exists(file)) {
            return Optional.empty();
        }
        Properties properties = new Properties();
        try {
            properties.load(new StringReader(Files.readString(file)));
            String votedFor = properties.getProperty("votedFor");
            long term = Long.parseLong(properties.getProperty("term", ""));
            if (votedFor == null || term < 0) {
                throw new IllegalArgumentException("a value is missing");
            }
            return Optional.of(new RaftMeta(term, votedFor));
        } catch (IOException | IllegalArgumentException e) {
            throw new MusterException(
                    ErrorCode.CORRUPT, file + " cannot be read as Raft's term and vote (" + e.getMessage() + ")", e);
        }
    }
}
