package io.muster.metadata.storage;

import io.muster.error.MusterException;
import java.io.IOException;
import java.io.StringReader;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Optional;
import java.util.Properties;

/**
 * The listeners of the voters that a node has last known, as stored in its directory.
 *
 * @param configured the servers of its config at that time
 */
public record StoredVoterList(long logId, long generation, List<String> configured, List<String> voters) {
    public static final String FILE = "known-voters.properties";

    private static final String DIRECTORY_ID = "directory.id";
    private static final String LOG_ID = "log.id";
    private static final String GENERATION = "generation";
    private static final String CONFIGURED = "configured";
    private static final String VOTERS = "voters";

    public StoredVoterList {
        configured = List.copyOf(configured);
        voters = List.copyOf(voters);
    }

    /** Empty unless the file is intact and of this directory. It holds only hints, and the next list replaces it. */
    public static Optional<StoredVoterList> read(StorageDirectory storage) {
        try {
            Properties found = new Properties();
            found.load(new StringReader(Files.readString(storage.path().resolve(FILE))));
            return storage.identity().directoryId().equals(found.getProperty(DIRECTORY_ID))
                    ? Optional.of(new StoredVoterList(
                            Long.parseLong(found.getProperty(LOG_ID, "")),
                            Long.parseLong(found.getProperty(GENERATION, "")),
                            List.of(found.getProperty(CONFIGURED, "").split(",", -1)),
                            List.of(found.getProperty(VOTERS, "").split(",", -1))))
                    : Optional.empty();
        } catch (IOException | IllegalArgumentException e) {
            return Optional.empty();
        }
    }

    /** @throws MusterException FAILED_PRECONDITION if the file cannot be written */
    public void write(StorageDirectory storage) {
        Path file = storage.path().resolve(FILE);
        String text = "# Written by Muster. It leads this node to its cluster if no configured server does.\n"
                + DIRECTORY_ID + "=" + storage.identity().directoryId() + "\n"
                + LOG_ID + "=" + logId + "\n"
                + GENERATION + "=" + generation + "\n"
                + CONFIGURED + "=" + String.join(",", configured) + "\n"
                + VOTERS + "=" + String.join(",", voters) + "\n";
        try {
            DurableFiles.write(file, text.getBytes(StandardCharsets.UTF_8));
        } catch (IOException e) {
            throw Unreadable.of(file, "written", e);
        }
    }
}
