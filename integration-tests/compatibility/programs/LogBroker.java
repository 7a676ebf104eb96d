import io.muster.DataDirectory;
import io.muster.Muster;
import io.muster.agent.LogPosition;
import io.muster.agent.Ownership;
import io.muster.agent.Partition;
import io.muster.agent.Workload;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;

/**
 * A broker with a buffered store, for write-fixtures.sh. Arguments: its config file, its data directory, and the length of its logs. With a
 * length of 0 it sees no logs, only a copy of an unknown resource.
 */
public class LogBroker implements Workload {
    private final long end;

    LogBroker(long end) {
        this.end = end;
    }

    public static void main(String[] args) throws Exception {
        long end = Long.parseLong(args[2]);
        DataDirectory data = DataDirectory.buffered(Files.createDirectories(Path.of(args[1])), () -> {});
        Muster.builder(Path.of(args[0]))
                .data(end > 0 ? data : data.stored(List.of(new Partition("foreign", 9, 0))))
                .handles("orders", "deleted", "ledger", "stream", "journal", "late")
                .join(new LogBroker(end))
                .awaitExit();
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
