package io.muster.metadata.storage;

import io.muster.error.ErrorCode;
import io.muster.error.MusterException;
import java.io.IOException;
import java.io.StringReader;
import java.nio.charset.CharacterCodingException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Properties;
import java.util.UUID;
import java.util.zip.CRC32C;

/** The file {@code meta.properties}: an identity as text, with a checksum that detects edits. Stateless. */
final class MetaProperties {
    static final String FILE = "meta.properties";

    /** The version that this software writes, and the only one it reads. */
    private static final int VERSION = 1;

    /** Outside the checksum, so that releases before 0.3.0 ignore it. */
    private static final String FORMATTED_BY_NODE = "formatted.by.node";

    private MetaProperties() {}

    static void write(Path directory, StorageIdentity identity, boolean byNode) throws IOException {
        String text = format(identity) + (byNode ? FORMATTED_BY_NODE + "=true\n" : "");
        DurableFiles.write(directory.resolve(FILE), text.getBytes(StandardCharsets.UTF_8));
    }

    static String format(StorageIdentity identity) {
        String body = "version=" + VERSION + "\n"
                + "cluster.id=" + identity.clusterId() + "\n"
                + "node.id=" + identity.nodeId() + "\n"
                + "directory.id=" + identity.directoryId() + "\n"
                + "created=" + identity.createdMs() + "\n";
        return "# Written by 'muster storage format'. Do not edit: a node refuses an edited or copied identity.\n"
                + body + "checksum=" + checksum(body) + "\n";
    }

    static boolean wasFormattedByNode(Path directory) {
        return Boolean.parseBoolean(load(directory.resolve(FILE)).getProperty(FORMATTED_BY_NODE));
    }

    private static Properties load(Path file) {
        Properties properties = new Properties();
        try {
            properties.load(new StringReader(Files.readString(file)));
        } catch (CharacterCodingException | IllegalArgumentException e) {
            throw corrupt(file, "is not a file that Muster wrote", e);
        } catch (IOException e) {
            throw Unreadable.of(file, "read", e);
        }
        return properties;
    }

    /** @throws MusterException CORRUPT if the file cannot be read, was edited, or has another version */
    static StorageIdentity read(Path file) {
        Properties properties = load(file);
        String version = properties.getProperty("version", "");
        if (!version.equals(Integer.toString(VERSION))) {
            throw new MusterException(
                    ErrorCode.CORRUPT,
                    file + " has format version '" + version + "' and this software reads version " + VERSION
                            + "; run the version of Muster that formatted it, or a newer one.");
        }
        StorageIdentity identity;
        try {
            identity = new StorageIdentity(
                    uuid(properties, "cluster.id"),
                    Integer.parseInt(properties.getProperty("node.id", "")),
                    uuid(properties, "directory.id"),
                    Long.parseLong(properties.getProperty("created", "")));
        } catch (IllegalArgumentException e) {
            throw corrupt(file, "lacks a value or contains an invalid one", e);
        }
        if (!Files.exists(file)
                || !format(identity).endsWith("checksum=" + properties.getProperty("checksum") + "\n")) {
            throw corrupt(file, "was changed after it was written (checksum mismatch)", null);
        }
        return identity;
    }

    private static String uuid(Properties properties, String key) {
        return UUID.fromString(properties.getProperty(key, "")).toString();
    }

    private static MusterException corrupt(Path file, String what, @org.jspecify.annotations.Nullable Exception cause) {
        String message =
                file + " " + what + ". Restore it from a backup of this directory. If the node is only a broker, you "
                        + "can also format the directory again with 'muster storage format --force'; never do that "
                        + "with a voter.";
        return cause == null
                ? new MusterException(ErrorCode.CORRUPT, message)
                : new MusterException(ErrorCode.CORRUPT, message, cause);
    }

    private static String checksum(String body) {
        CRC32C crc = new CRC32C();
        crc.update(body.getBytes(StandardCharsets.UTF_8));
        return String.format("%08x", crc.getValue());
    }
}
