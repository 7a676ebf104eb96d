import io.muster.DataDirectory;
import io.muster.Muster;
import io.muster.agent.Ownership;
import io.muster.agent.Partition;
import io.muster.agent.Workload;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.stream.Stream;

/** Like DataBroker. It saves the checkpoint of ledger/0 in each lead and release, and reports a load that is no power of two. */
public class SavingBroker implements Workload {
    private static Path dir;

    public static void main(String[] args) throws Exception {
        dir = Files.createDirectories(Path.of(args[1]));
        Muster.builder(Path.of(args[0]))
                .data(DataDirectory.forced(dir).storedExactly(stored()))
                .handles("orders", "deleted", "ledger", "stream", "journal", "late")
                .join(new SavingBroker())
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
    public void lead(Ownership ownership) {
        save(ownership, "led");
        if (ownership.partition().resource().equals("ledger")) {
            ownership.reportLoad(3);
        }
    }

    @Override
    public void release(Ownership ownership, Duration timeLeft) {
        save(ownership, "released");
    }

    private static void save(Ownership ownership, String event) {
        if (ownership.partition().resource().equals("ledger") && ownership.partition().number() == 0) {
            ownership.saveCheckpoint((event + " at " + ownership.epoch()).getBytes(StandardCharsets.UTF_8));
        }
    }
}
