package io.muster.quorum.files;

import io.muster.error.ErrorCode;
import io.muster.error.MusterException;
import java.io.IOException;
import java.io.StringReader;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Locale;
import java.util.Map;
import java.util.Properties;
import java.util.TreeMap;

/**
 * The file {@code voter.properties}. It records that this voter was admitted, and the directories of the others at that
 * time.
 *
 * @param stage how far its admission went
 * @param directories the directory ids of the other initial voters, by node id; in stage NEW, those that have a log
 * @param raftId its Raft id if it was added later; empty for an initial voter
 */
record VoterProperties(Stage stage, Map<Integer, String> directories, String raftId) {
    private static final String PREFIX = "directory.";
    private static final String STAGE = "stage";
    private static final String RAFT_ID = "raft.id";

    /** How far an admission went. */
    enum Stage {
        /** Not admitted. */
        NEW,
        /** Admitted, but not yet certain that enough of the others have recorded it. */
        JOINING,
        /** Enough of the others have recorded that it takes part. */
        JOINED,
        /** Admitted by a version that did not inform the others. */
        UNKNOWN
    }

    VoterProperties {
        directories = Map.copyOf(directories);
    }

    String format() {
        var text =
                new StringBuilder("# The admission of this voter, and the directories of other voters. Do not edit.\n");
        text.append(STAGE)
                .append('=')
                .append(stage.name().toLowerCase(Locale.ROOT))
                .append('\n');
        if (!raftId.isEmpty()) {
            text.append(RAFT_ID).append('=').append(raftId).append('\n');
        }
        new TreeMap<>(directories)
                .forEach((node, directory) -> text.append(PREFIX)
                        .append(node)
                        .append('=')
                        .append(directory)
                        .append('\n'));
        return text.toString();
    }

    static VoterProperties read(Path file) {
        if (!Files.exists(file)) {
            return new VoterProperties(Stage.NEW, Map.of(), "");
        }
        Properties properties = new Properties();
        Map<Integer, String> directories = new TreeMap<>();
        try {
            properties.load(new StringReader(Files.readString(file)));
            String stage = String.valueOf(properties.getOrDefault(STAGE, Stage.UNKNOWN.name()));
            properties.remove(STAGE);
            String raftId = properties.getProperty(RAFT_ID, "");
            properties.remove(RAFT_ID);
            for (String key : properties.stringPropertyNames()) {
                directories.put(Integer.parseInt(key.substring(PREFIX.length())), properties.getProperty(key));
            }
            return new VoterProperties(Stage.valueOf(stage.toUpperCase(Locale.ROOT)), directories, raftId);
        } catch (IOException | RuntimeException e) {
            throw new MusterException(
                    ErrorCode.CORRUPT,
                    file + " cannot be read (" + e.getMessage() + "); restore it from a backup of this directory.",
                    e);
        }
    }
}
