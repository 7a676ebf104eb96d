package log;

import io.muster.DataDirectory;
import io.muster.agent.Partition;
import java.io.IOException;
import java.nio.channels.FileChannel;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.Stream;

/** The data directory. Each partition has a log, and an empty marker by which a missing log is noticed. */
final class Storage {
    private static final Pattern MARKER = Pattern.compile("(.+)\\.(\\d+)\\.(\\d+)\\.created");

    private final Path dir;

    Storage(Path dir) {
        this.dir = dir;
    }

    /** What Muster needs to know at the start: whether the data is intact, and which partitions are here. */
    DataDirectory inspect() throws IOException {
        DataDirectory data = DataDirectory.forced(dir);
        List<Partition> stored = new ArrayList<>();
        try (Stream<Path> files = Files.list(dir)) {
            for (Path file : files.toList()) {
                Matcher name = MARKER.matcher(file.getFileName().toString());
                if (name.matches()) {
                    stored.add(new Partition(
                            name.group(1), Long.parseLong(name.group(2)), Integer.parseInt(name.group(3))));
                }
            }
        }
        if (!stored.stream().allMatch(partition -> Files.exists(file(partition, ".log")))) {
            data.reportLoss();
        }
        return data.stored(stored);
    }

    Log open(Partition partition) throws IOException {
        Log log = new Log(file(partition, ".log"));
        sync();
        Files.write(file(partition, ".created"), new byte[0]);
        sync();
        return log;
    }

    void delete(Partition partition) throws IOException {
        Files.deleteIfExists(file(partition, ".created"));
        sync();
        Files.deleteIfExists(file(partition, ".log"));
    }

    /** With the resource id, because a topic that is deleted and created again has the same name. */
    private Path file(Partition partition, String suffix) {
        return dir.resolve(partition.resource() + "." + partition.resourceId() + "." + partition.number() + suffix);
    }

    private void sync() throws IOException {
        try (FileChannel directory = FileChannel.open(dir)) {
            directory.force(true);
        }
    }
}
