package io.muster.metadata.storage;

import io.muster.error.ErrorCode;
import io.muster.error.MusterException;
import io.muster.metadata.image.Generation;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.stream.Stream;

/**
 * The newest {@link Generation} of the quorum that a directory knows of, and where it keeps the voter's files of one. The files of an
 * older generation stay where they are: they are of no use to the new quorum, but they may hold what a recovery lost. Stateless.
 */
final class Generations {
    /** The number of the newest known one. To write it is what begins a generation on this disk. */
    static final String FILE = "generation";

    /** Holds a directory for each one but the first, whose files are beside it. */
    static final String HOME = "generations";

    private static final String NUMBER = "\\d{1,7}";

    private Generations() {}

    /** @throws MusterException CORRUPT if the file holds something else */
    static long newest(Path directory) {
        Path file = directory.resolve(FILE);
        try {
            if (!Files.exists(file)) {
                return Generation.FIRST;
            }
            String written = new String(Files.readAllBytes(file), StandardCharsets.ISO_8859_1).strip();
            if (written.matches(NUMBER) && Generation.isValid(Long.parseLong(written))) {
                return Long.parseLong(written);
            }
        } catch (IOException e) {
            throw Unreadable.of(file, "read", e);
        }
        throw new MusterException(
                ErrorCode.CORRUPT,
                file
                        + " does not contain a generation number. Write the generation from 'muster quorum status' into it.");
    }

    static void write(Path directory, long generation) throws IOException {
        DurableFiles.write(directory.resolve(FILE), (generation + "\n").getBytes(StandardCharsets.UTF_8));
    }

    static Path home(Path directory, long generation) {
        return generation == Generation.FIRST
                ? directory
                : directory.resolve(HOME).resolve(Long.toString(generation));
    }

    /** Those that have a directory, and the first; the newest first. */
    static List<Long> all(Path directory) {
        Path homes = directory.resolve(HOME);
        List<Long> found = new ArrayList<>();
        found.add(Generation.FIRST);
        if (Files.isDirectory(homes)) {
            try (Stream<Path> each = Files.list(homes)) {
                each.map(home -> String.valueOf(home.getFileName()))
                        .filter(name -> name.matches(NUMBER))
                        .map(Long::parseLong)
                        .forEach(found::add);
            } catch (IOException e) {
                throw Unreadable.of(homes, "read", e);
            }
        }
        found.sort(Comparator.reverseOrder());
        return found;
    }

    /** Makes room for a voter's files. */
    static void prepare(Path home) throws IOException {
        Path raft = home.resolve(StorageDirectory.RAFT);
        if (!Files.isDirectory(raft)) {
            DurableFiles.createDirectories(raft);
            DirectoryAttributes.makeNamesDurable(raft);
        }
    }
}
