package io.muster.metadata.storage;

import io.muster.error.ErrorCode;
import io.muster.error.MusterException;
import java.io.IOException;
import java.io.StringReader;
import java.nio.charset.CharacterCodingException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.NoSuchFileException;
import java.nio.file.Path;
import java.util.List;
import java.util.Optional;
import java.util.Properties;

/**
 * The metadata log with which a node's broker last registered, as stored in its directory.
 *
 * @param logId 0 if the log has no id
 * @param servers the configured servers at that time, "host:port"
 * @param heldDurableReplica whether this log has ever assigned a durable replica to the broker
 */
public record JoinedLog(long logId, List<String> servers, boolean heldDurableReplica) {
    public static final String FILE = "joined.properties";

    private static final String DIRECTORY_ID = "directory.id";
    private static final String LOG_ID = "log.id";
    private static final String SERVERS = "servers";
    private static final String DURABLE = "held.durable.replica";

    public JoinedLog {
        servers = List.copyOf(servers);
    }

    /**
     * Empty if the broker never registered, or only under a release before 0.3.0.
     *
     * @throws MusterException CORRUPT if the file is damaged; FAILED_PRECONDITION if it cannot be read
     */
    public static Optional<JoinedLog> read(StorageDirectory storage) {
        Path file = storage.path().resolve(FILE);
        try {
            Properties found = new Properties();
            found.load(new StringReader(Files.readString(file)));
            if (!required(found, DIRECTORY_ID).equals(storage.identity().directoryId())) {
                return Optional.empty(); // a forced format by an earlier release leaves the file behind
            }
            return Optional.of(new JoinedLog(
                    Long.parseLong(required(found, LOG_ID)),
                    List.of(required(found, SERVERS).split(",", -1)),
                    Boolean.parseBoolean(required(found, DURABLE))));
        } catch (NoSuchFileException e) {
            return Optional.empty();
        } catch (CharacterCodingException | IllegalArgumentException e) {
            throw new MusterException(
                    ErrorCode.CORRUPT,
                    file + " is damaged. Check that this node is configured for its own cluster, then delete the file.",
                    e);
        } catch (IOException e) {
            throw Unreadable.of(file, "read", e);
        }
    }

    /** @throws MusterException FAILED_PRECONDITION if the file cannot be written */
    public void write(StorageDirectory storage) {
        Path file = storage.path().resolve(FILE);
        String text = "# Written by Muster. Without this file, the broker may join another cluster of the same name.\n"
                + DIRECTORY_ID + "=" + storage.identity().directoryId() + "\n"
                + LOG_ID + "=" + logId + "\n"
                + SERVERS + "=" + String.join(",", servers) + "\n"
                + DURABLE + "=" + heldDurableReplica + "\n";
        try {
            DurableFiles.write(file, text.getBytes(StandardCharsets.UTF_8));
        } catch (IOException e) {
            throw Unreadable.of(file, "written", e);
        }
    }

    private static String required(Properties found, String key) {
        String value = found.getProperty(key);
        if (value == null) {
            throw new IllegalArgumentException(key + " is missing");
        }
        return value;
    }
}
