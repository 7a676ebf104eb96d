package io.muster.it.compat;

import static java.util.Objects.requireNonNull;
import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import io.muster.MemberState;
import io.muster.Muster;
import java.io.IOException;
import java.lang.reflect.Method;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.Callable;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.function.BiConsumer;
import java.util.stream.Stream;
import org.junit.platform.commons.support.ReflectionSupport;

/** One voter, and brokers that run a program from {@code compatibility/programs} with a shared journal. Node 1 is the voter. */
final class ProgramCluster implements AutoCloseable {
    private static final Duration TIMEOUT = Duration.ofSeconds(120);

    record Event(int broker, String what, int partition) {}

    private final Path dir;
    private final Nodes nodes;
    private final Method start;
    private final String[] settings;
    private final Map<Integer, Path> configs = new HashMap<>();
    private final Map<Integer, Muster> brokers = new HashMap<>();
    private final List<Event> journal = new CopyOnWriteArrayList<>();

    ProgramCluster(Path parent, Class<?> program, String... settings) throws IOException {
        this.dir = Files.createTempDirectory(parent, "cluster");
        this.nodes = new Nodes(dir);
        this.start = Stream.of(program.getMethods())
                .filter(method -> method.getName().equals("start"))
                .findFirst()
                .orElseThrow();
        this.settings = Stream.concat(Stream.of("broker.session.timeout.ms=9000"), Stream.of(settings))
                .toArray(String[]::new);
        nodes.start(config(1, "controller"));
    }

    private Path config(int id, String roles) throws IOException {
        if (!configs.containsKey(id)) {
            configs.put(id, nodes.configure(id, roles, settings));
            Cli.ok("storage format --cluster-id " + Nodes.CLUSTER_ID + " -c", configs.get(id));
        }
        return configs.get(id);
    }

    Path dataDirectory(int id) throws IOException {
        return Files.createDirectories(dir.resolve("data-" + id));
    }

    /** Calls the program's {@code start} with the config file, these arguments and the journal. */
    void start(int id, Object... arguments) throws IOException {
        BiConsumer<String, Integer> own = (what, partition) -> journal.add(new Event(id, what, partition));
        Object[] all = Stream.of(Stream.of(config(id, "broker")), Stream.of(arguments), Stream.of(own))
                .flatMap(each -> each)
                .toArray();
        Muster broker = (Muster) requireNonNull(ReflectionSupport.invokeMethod(start, null, all));
        brokers.put(id, broker);
        until("broker " + id + " is active", () -> broker.state() == MemberState.ACTIVE);
    }

    void stop(int id) {
        requireNonNull(brokers.remove(id)).close();
    }

    void kill(int id) {
        requireNonNull(brokers.remove(id)).kill();
    }

    String ask(String command) {
        return nodes.ask(command);
    }

    List<Event> journal() {
        return List.copyOf(journal);
    }

    /** The events of one kind, from an index of the journal on. */
    List<Event> events(String what, int from) {
        return journal().stream()
                .skip(from)
                .filter(event -> event.what().equals(what))
                .toList();
    }

    /** The partitions that a running broker serves. */
    Set<Integer> servedBy(int id) {
        Set<Integer> served = new HashSet<>();
        for (Event event : journal) {
            if (event.broker() == id && event.what().equals("served")) {
                served.add(event.partition());
            } else if (event.broker() == id && event.what().equals("release")) {
                served.remove(event.partition());
            }
        }
        return served;
    }

    int served() {
        return Set.copyOf(brokers.keySet()).stream()
                .mapToInt(id -> servedBy(id).size())
                .sum();
    }

    void until(String what, Callable<Boolean> holds) {
        await(what).pollInSameThread().atMost(TIMEOUT).until(holds);
    }

    @Override
    public void close() {
        brokers.values().forEach(Muster::kill);
        nodes.close();
        assertThat(events("exit", 0)).isEmpty();
    }
}
