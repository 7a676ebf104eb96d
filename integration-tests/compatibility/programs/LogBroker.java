import io.muster.DataDirectory;
import io.muster.Muster;
import io.muster.agent.LogPosition;
import io.muster.agent.Ownership;
import io.muster.agent.Partition;
import io.muster.agent.Workload;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.stream.Stream;

/**
 * A broker with a buffered store, for write-fixtures.sh. Arguments: its config file, its data directory, and the length of its logs. With a
 * length of 0 it sees no logs, only a copy of an unknown resource.
 */
public class LogBroker implements Workload {
    private static Path dir;

    private final long end;

    LogBroker(long end) {
        this.end = end;
    }

    public static void main(String[] args) throws Exception {
        long end = Long.parseLong(args[2]);
        dir = Files.createDirectories(Path.of(args[1]));
        List<Partition> stored = end > 0 ? stored() : List.of(new Partition("foreign", 9, 0));
        Muster.builder(Path.of(args[0]))
                .data(DataDirectory.buffered(dir, () -> {}).storedExactly(stored))
                .handles("orders", "deleted", "ledger", "stream", "journal", "late")
                .join(new LogBroker(end))
                .awaitExit();
    }

    private static List<Partition> stored() {
        return Stream.of(dir.toFile().list())
                .map(name -> name.split("@"))
                .filter(parts -> parts.length == 3)
                .map(parts -> new Partition(parts[0], Long.parseLong(parts[1]), Integer.parseInt(parts[2])))
                .toList();
    }

    private static Path file(Partition partition) {
        return dir.resolve(partition.resource() + "@" + partition.resourceId() + "@" + partition.number());
    }

    @Override
    public void prepare(Partition partition) throws IOException {
        if (List.of("ledger", "stream", "journal").contains(partition.resource())) {
            Files.write(file(partition), new byte[0]);
        }
    }

    @Override
    public void drop(Partition partition) throws IOException {
        Files.deleteIfExists(file(partition));
    }

    @Override
    public LogPosition position(Partition partition) {
        return new LogPosition(end, end);
    }

    @Override
    public void lead(Ownership ownership) {
        ownership.readySet().track(end, end, Duration.ofSeconds(2));
    }

    @Override
    public void release(Ownership ownership, Duration timeLeft) {}
}
