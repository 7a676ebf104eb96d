package log;

import io.muster.DataDirectory;
import io.muster.agent.Partition;
import java.io.IOException;
import java.nio.channels.FileChannel;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardCopyOption;
import java.nio.file.StandardOpenOption;
import java.util.ArrayList;
import java.util.List;
import java.util.function.Consumer;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.Stream;

/** The data directory. Each partition has a log, and an empty marker by which a missing log is noticed. */
final class Storage {
    private static final Pattern MARKER = Pattern.compile("(.+)\\.(\\d+)\\.(\\d+)\\.created");

    private final Path dir;
    private final Disk disk;

    Storage(Path dir, Disk disk) {
        this.dir = dir;
        this.disk = disk;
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
        return data.storedExactly(stored);
    }

    /** Also calls {@code onFailure} if the log is corrupt. It is then set aside, and the next attempt starts empty. */
    Log open(Partition partition, Consumer<IOException> onFailure) throws IOException {
        disk.requireSpace(dir);
        Path path = file(partition, ".log");
        Path marker = file(partition, ".created");
        try {
            if (Files.notExists(marker)) {
                Files.write(path, new byte[0], StandardOpenOption.CREATE, StandardOpenOption.APPEND);
                sync();
                Files.createFile(marker);
                sync();
            } else if (Files.notExists(path)) {
                throw new Log.CorruptException("its file is missing");
            }
            return new Log(path, disk, onFailure);
        } catch (Log.CorruptException e) {
            try {
                Files.delete(marker); // if this process ends now, the next one does not declare the partition
                sync();
                if (Files.exists(path)) {
                    Files.move(path, Path.of(path + ".corrupt"), StandardCopyOption.REPLACE_EXISTING);
                }
            } finally {
                onFailure.accept(e); // last, because failReplica interrupts this prepare
            }
            throw e;
        }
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
            disk.write(() -> directory.force(true));
        }
    }
}
