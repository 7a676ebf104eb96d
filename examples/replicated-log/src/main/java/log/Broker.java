package log;

import io.muster.Muster;
import io.muster.agent.LogPosition;
import io.muster.agent.Ownership;
import io.muster.agent.Partition;
import io.muster.agent.ReplicaView;
import io.muster.agent.Workload;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;

/**
 * A message broker. Each replicated resource is a topic, and each replica of its partitions is a log on this broker's
 * disk.
 */
public final class Broker implements Workload {
    private record Replica(Log log, Fetcher fetcher) {}

    /** Callbacks may start before {@code join} returns. */
    final CompletableFuture<Muster> joined = new CompletableFuture<>();

    private final Disk disk;
    private final Storage storage;

    /** By name, such as "orders/3". */
    private final Map<String, Replica> replicas = new ConcurrentHashMap<>();

    private final Map<String, Leadership> led = new ConcurrentHashMap<>();

    Broker(Path dir, Disk disk) {
        this.disk = disk;
        this.storage = new Storage(dir, disk);
    }

    /**
     * Arguments: the config file and the data directory; optionally a port, and the address at which followers reach
     * it.
     */
    public static void main(String[] args) throws Exception {
        if (args.length < 2) {
            System.err.println("Usage: log.Broker CONFIG DATA_DIRECTORY [PORT [REPLICA_ADDRESS]]");
            System.exit(2);
        }
        Broker broker = open(Path.of(args[1]));
        String address = broker.listen(args.length > 2 ? Integer.parseInt(args[2]) : 0);
        String endpoints = "client=" + address + ",replica=" + (args.length > 3 ? args[3] : address);
        broker.join(Path.of(args[0]), endpoints).awaitExit();
    }

    /** Waits until the data directory exists. */
    public static Broker open(Path dir) throws InterruptedException {
        while (!Files.isDirectory(dir)) {
            System.err.println(
                    "Waiting for the data directory " + dir + ". Mount its disk, or create it for a new broker.");
            Thread.sleep(1000);
        }
        return new Broker(dir, new Disk());
    }

    /** Serves the text protocol, which followers use too. Port 0 is any free one. Returns "host:port". */
    public String listen(int port) throws IOException {
        return Wire.serve(port, this::answer);
    }

    /** @param endpoints must name the address of {@link #listen} as "replica" */
    public Muster join(Path config, String endpoints) throws IOException {
        Muster.Builder member = Muster.builder(config).set("broker.endpoints", endpoints);
        String clusterId = System.getProperty("cluster.id");
        if (clusterId != null) {
            member.formatIfBlank(clusterId);
        }
        joined.complete(member.handlesAll().data(storage.inspect()).join(this)); // each topic is a resource
        return joined.join();
    }

    /** Empty unless this broker leads the partition. */
    public Optional<Leadership> leadership(String topic, int number) {
        return Optional.ofNullable(led.get(topic + "/" + number));
    }

    @Override
    public void prepare(Partition partition) throws IOException {
        close(partition.toString()); // a replica that has failed is prepared again
        Log log = storage.open(partition, failure -> {
            boolean dataLost = failure instanceof Log.CorruptException;
            joined.join().failReplica(partition, dataLost, "the data disk has failed: " + failure.getMessage());
        });
        replicas.put(partition.toString(), new Replica(log, new Fetcher(log)));
    }

    @Override
    public void replicasChanged(ReplicaView view) {
        replicas.get(view.partition().toString()).fetcher().follow(view);
    }

    @Override
    public void lead(Ownership ownership) {
        String name = ownership.partition().toString();
        Replica replica = replicas.get(name);
        led.put(name, new Leadership(replica.log(), ownership, replica.fetcher().highWatermark()));
    }

    @Override
    public void release(Ownership ownership, Duration timeLeft) {
        led.remove(ownership.partition().toString());
    }

    @Override
    public LogPosition position(Partition partition) {
        Log.End end = replicas.get(partition.toString()).log().end();
        return new LogPosition(end.epoch(), end.position());
    }

    @Override
    public void drop(Partition partition) throws IOException {
        close(partition.toString());
        storage.delete(partition);
    }

    /** A hung disk blocks every log, so the whole broker is fenced until the write returns. */
    @Override
    public String unhealthyReason() {
        return disk.hangs() ? "A write to the data disk hangs." : "";
    }

    private void close(String name) throws IOException {
        Replica replica = replicas.remove(name);
        if (replica != null) { // an orphan was never opened
            replica.fetcher().close();
            replica.log().close();
        }
    }

    List<String> answer(List<String> words) throws Exception {
        return switch (words.get(0) + words.size()) {
            case "PRODUCE3" -> produce(words.get(1), words.get(2));
            case "CONSUME3" -> consume(words.get(1), Long.parseUnsignedLong(words.get(2)));
            case "FETCH5" ->
                find(led, words.get(1))
                        .fetch(words.get(2), new Log.End(Long.parseLong(words.get(3)), Long.parseLong(words.get(4))));
            default -> throw new IOException("send PRODUCE PARTITION MESSAGE, or CONSUME PARTITION OFFSET");
        };
    }

    private List<String> produce(String name, String message) throws Exception {
        if (message.length() > Wire.MESSAGE_CHARS_MAX) {
            throw new IOException("a message has at most " + Wire.MESSAGE_CHARS_MAX + " characters");
        }
        return List.of("OK", "" + find(led, name).produce(message));
    }

    /** Any replica answers, with messages below the high watermark that it knows. */
    private List<String> consume(String name, long offset) throws IOException {
        Replica replica = find(replicas, name);
        Leadership leader = led.get(name);
        long highWatermark = leader == null ? replica.fetcher().highWatermark() : leader.highWatermark();
        List<String> reply = new ArrayList<>(List.of("OK"));
        replica.log().read(offset, highWatermark).forEach(entry -> reply.add(entry.message()));
        return reply;
    }

    private static <T> T find(Map<String, T> partitions, String name) throws IOException {
        T found = partitions.get(name);
        if (found == null) {
            throw new IOException("this broker does not serve " + name + " now");
        }
        return found;
    }
}
