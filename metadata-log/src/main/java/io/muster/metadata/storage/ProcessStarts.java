package io.muster.metadata.storage;

import io.muster.error.ErrorCode;
import io.muster.error.MusterException;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;

/** The file {@code starts}: the number of the latest process start on a directory. Stateless. */
final class ProcessStarts {
    static final String FILE = "starts";

    private ProcessStarts() {}

    /**
     * A start.
     *
     * @param number one more than that of the previous start; 0 if there was none
     * @param moved true if the files were elsewhere at the previous start
     */
    record Counted(long number, boolean moved) {}

    /**
     * Counts one more start. If an older version stored a wall-clock time as the number, counting continues from there.
     *
     * @throws MusterException FAILED_PRECONDITION if it cannot be written
     */
    static Counted count(Path directory) {
        Path file = directory.resolve(FILE);
        try {
            boolean moved = Place.differs(directory);
            long number = last(file) + 1;
            // The old place is deleted first, so that a crash before the new one is written does not look like a copy.
            Files.deleteIfExists(directory.resolve(Place.FILE));
            DurableFiles.write(file, (number + "\n").getBytes(StandardCharsets.UTF_8));
            Place.note(directory, moved);
            return new Counted(number, moved);
        } catch (IOException e) {
            throw new MusterException(
                    ErrorCode.FAILED_PRECONDITION,
                    "Cannot update the start counter in " + file + " (" + e
                            + "); check that the disk has free space and that this user has write permission.",
                    e);
        }
    }

    private static long last(Path file) throws IOException {
        if (!Files.exists(file)) {
            return 0;
        }
        String written = new String(Files.readAllBytes(file), StandardCharsets.ISO_8859_1).strip();
        return written.matches("\\d{1,18}") ? Long.parseLong(written) : 0;
    }
}
