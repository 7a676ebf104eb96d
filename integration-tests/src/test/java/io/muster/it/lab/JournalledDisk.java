package io.muster.it.lab;

import java.io.BufferedInputStream;
import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.io.InputStream;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardCopyOption;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;

/** The files of a process whose file operations are recorded, and may be made to fail. Not thread-safe. */
public final class JournalledDisk {
    private static final String FAULTS = "JOURNAL_FAULTS";

    private final Path library;
    private final Path files;
    private final Path journal;

    /**
     * One operation; {@code journal.c} lists them.
     *
     * @param path relative to the directory of this disk
     * @param second the new path of a rename or a link; the name of an operation that was made to fail
     * @param number the offset of a write, or the size after a truncation
     */
    public record Operation(String name, Path path, String second, int number, byte[] data) {
        /** The operation and the file's name, without numbers and ids. */
        public String kind() {
            return (name.equals("fail") ? second : name) + " "
                    + String.valueOf(path.getFileName()).replaceAll("[0-9a-f]{8}-[0-9a-f-]{27}|\\d+", "#");
        }
    }

    /** Skips the test without Linux or gcc. */
    public JournalledDisk(Path work, Path files) {
        this.library = Preload.build(work, "journal");
        this.files = files;
        this.journal = files.resolveSibling(files.getFileName() + ".journal");
    }

    /** The environment of the process. Its calls of {@link #failEachKindOnce} have an effect only with faults. */
    public Map<String, String> environment(boolean withFaults) {
        return Map.of(
                "LD_PRELOAD",
                library.toString(),
                "JOURNAL_PATH",
                files + "/",
                "JOURNAL_FILE",
                journal.toString(),
                withFaults ? FAULTS : "JOURNAL_NO_FAULTS",
                journal + ".faults");
    }

    /** Called by the process itself: until the next round, each kind of operation on a path with this prefix fails once. */
    public static void failEachKindOnce(int round, Path prefix) throws IOException {
        String control = System.getenv(FAULTS);
        if (control != null) {
            Path next = Files.writeString(Path.of(control + ".next"), round + " " + prefix);
            Files.move(next, Path.of(control), StandardCopyOption.ATOMIC_MOVE);
        }
    }

    public List<Operation> operations() throws IOException {
        List<Operation> operations = new ArrayList<>();
        try (InputStream in = new BufferedInputStream(Files.newInputStream(journal))) {
            for (String name = line(in); !name.isEmpty(); name = line(in)) {
                operations.add(new Operation(
                        name,
                        Path.of(relative(line(in))),
                        relative(line(in)),
                        Integer.parseInt(line(in)),
                        in.readNBytes(Integer.parseInt(line(in)))));
            }
        }
        return operations;
    }

    private String relative(String path) {
        return path.replace(files + "/", "");
    }

    private static String line(InputStream in) throws IOException {
        var line = new ByteArrayOutputStream();
        for (int next = in.read(); next >= 0 && next != '\n'; next = in.read()) {
            line.write(next);
        }
        return line.toString(StandardCharsets.UTF_8);
    }
}
