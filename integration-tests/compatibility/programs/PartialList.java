import io.muster.DataDirectory;
import io.muster.Muster;
import io.muster.agent.Ownership;
import io.muster.agent.Partition;
import io.muster.agent.Workload;
import java.nio.file.Path;
import java.time.Duration;
import java.util.Set;
import java.util.function.BiConsumer;

/** A durable store that lists only some of its partitions, as c770419e allowed. {@code journal} gets "served" and "drop". */
public class PartialList implements Workload {
    private final Set<Partition> disk;
    private final BiConsumer<String, Integer> journal;

    PartialList(Set<Partition> disk, BiConsumer<String, Integer> journal) {
        this.disk = disk;
        this.journal = journal;
    }

    public static Muster start(Path config, Path data, Set<Partition> disk, BiConsumer<String, Integer> journal) {
        return Muster.builder(config)
                .shutdownHook(false)
                .onFailure(exit -> journal.accept("exit", -1))
                .data(DataDirectory.forced(data).stored(disk.stream().filter(stored -> stored.number() == 0).toList()))
                .join(new PartialList(disk, journal));
    }

    @Override
    public void prepare(Partition partition) {
        disk.add(partition);
    }

    @Override
    public void lead(Ownership ownership) {
        journal.accept("served", ownership.partition().number());
    }

    @Override
    public void release(Ownership ownership, Duration timeLeft) {
        journal.accept("release", ownership.partition().number());
    }

    @Override
    public void drop(Partition partition) {
        disk.remove(partition);
        journal.accept("drop", partition.number());
    }
}
