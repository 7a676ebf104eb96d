package log;

import io.muster.client.MusterClient;
import io.muster.routes.RouteSource;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Queue;
import java.util.TreeMap;
import java.util.concurrent.ConcurrentLinkedQueue;
import java.util.concurrent.atomic.AtomicInteger;

/** Writes messages on several threads, and then checks that each acknowledged one is read at its offset. */
public final class Verifier {
    private static final Duration TIMEOUT = Duration.ofMinutes(1);

    record Acknowledged(Client.Stored where, String message) {}

    interface Reader {
        List<String> read(int partition, long offset) throws Exception;
    }

    private final RouteSource cluster;
    private final String topic;
    private final Queue<Acknowledged> acknowledged = new ConcurrentLinkedQueue<>();
    private final AtomicInteger sent = new AtomicInteger();
    private final AtomicInteger failedProducers = new AtomicInteger();
    private final List<Thread> producers = new ArrayList<>();
    private volatile boolean stopped;

    /** Begins to write. */
    Verifier(RouteSource cluster, String topic, int threads, long pauseMs) {
        this.cluster = cluster;
        this.topic = topic;
        failedProducers.set(threads);
        for (int i = 0; i < threads; i++) {
            producers.add(Wire.daemon(() -> produce(pauseMs)));
        }
    }

    /** Arguments: nodes of the cluster, "host:port,host:port"; the topic; a file that ends the writing. */
    public static void main(String[] args) throws Exception {
        try (MusterClient cluster = MusterClient.connect(args[0], Duration.ofMinutes(2))) {
            while (cluster.routes().partitionsOf(args[1]) == 0) {
                Thread.sleep(100);
            }
            Verifier verifier = new Verifier(cluster, args[1], 8, 10);
            while (!Files.exists(Path.of(args[2]))) {
                Thread.sleep(100);
            }
            System.exit(verifier.verify() ? 0 : 1);
        }
    }

    private void produce(long pauseMs) throws Exception {
        try (Client client = new Client(cluster, topic)) {
            while (!stopped) {
                int number = sent.getAndIncrement();
                String message = "message " + number;
                acknowledged.add(new Acknowledged(client.produce("key " + number, message), message));
                Thread.sleep(pauseMs);
            }
        }
        failedProducers.decrementAndGet();
    }

    int count() {
        return acknowledged.size();
    }

    /** Stops writing, reads everything, and prints the result. */
    boolean verify() throws Exception {
        stopped = true;
        for (Thread producer : producers) {
            producer.join();
        }
        int lost;
        try (Client client = new Client(cluster, topic)) {
            lost = countLost(acknowledged, client::consume, TIMEOUT);
        }
        System.out.println(count() + " messages were acknowledged, and " + lost + " of them are lost.");
        if (failedProducers.get() > 0) {
            System.out.println(failedProducers + " producers had no acknowledgement for a minute.");
        }
        return lost == 0 && count() > 0 && failedProducers.get() == 0;
    }

    /** Counts the messages that are not at their offset. It waits for a log that is too short until the timeout. */
    static int countLost(Iterable<Acknowledged> messages, Reader reader, Duration timeout) throws Exception {
        Map<Integer, List<String>> logs = new TreeMap<>();
        long endNs = System.nanoTime() + timeout.toNanos();
        int lost = 0;
        for (Acknowledged each : messages) {
            int offset = (int) each.where().offset();
            List<String> log = logs.computeIfAbsent(each.where().partition(), partition -> new ArrayList<>());
            while (log.size() <= offset) {
                if (!log.addAll(reader.read(each.where().partition(), log.size()))) {
                    if (System.nanoTime() - endNs >= 0) {
                        break;
                    }
                    Thread.sleep(20);
                }
            }
            lost += log.size() > offset && log.get(offset).equals(each.message()) ? 0 : 1;
        }
        return lost;
    }
}
