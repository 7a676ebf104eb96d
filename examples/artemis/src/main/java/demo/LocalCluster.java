package demo;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.TreeMap;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.function.BooleanSupplier;
import java.util.function.Consumer;
import java.util.function.IntFunction;

/** The processes of one back end and its pairs, on loopback. Each has a node number. Use it from one thread. */
final class LocalCluster implements AutoCloseable {
    private static final Duration TIMEOUT = Duration.ofMinutes(1);

    private final Backend backend;
    private final Path directory;
    private final Addresses addresses;
    private final IntFunction<Map<String, String>> extraProperties;
    private final Map<Integer, Jvm> processes = new ConcurrentHashMap<>();
    private final List<Pair> pairs = new CopyOnWriteArrayList<>();

    LocalCluster(Backend backend, Path directory) throws IOException {
        this(backend, directory, Addresses.free(Addresses.HOST), node -> Map.of());
    }

    /** @param extraProperties for the lock manager of a node */
    LocalCluster(
            Backend backend, Path directory, Addresses addresses, IntFunction<Map<String, String>> extraProperties) {
        this.backend = backend;
        this.directory = directory.toAbsolutePath();
        this.addresses = addresses;
        this.extraProperties = extraProperties;
        Runtime.getRuntime().addShutdownHook(new Thread(this::close));
    }

    /** Starts the back end, and the pair of the nodes 1 and 2. */
    Pair start(boolean failsBack) throws IOException, InterruptedException {
        backend.startServers(this);
        return startPair(1, 2, failsBack);
    }

    /** Returns when the backup is in sync, and the primary has acknowledged messages. */
    Pair startPair(int primary, int backup, boolean failsBack) throws IOException, InterruptedException {
        Pair pair = new Pair(this, primary, backup, failsBack);
        pairs.add(pair);
        pair.start(primary);
        pair.start(backup);
        pair.awaitSettled(primary);
        return pair;
    }

    Backend backend() {
        return backend;
    }

    Addresses addresses() {
        return addresses;
    }

    Path directory(int node) throws IOException {
        return Files.createDirectories(directory.resolve("node-" + node));
    }

    Map<String, String> properties(int node) throws IOException {
        Map<String, String> properties = new TreeMap<>(backend.properties(addresses, node, directory(node)));
        properties.putAll(extraProperties.apply(node));
        return properties;
    }

    void launch(int node, Consumer<String> listener, Class<?> main, String... arguments) throws IOException {
        processes.put(node, new Jvm(directory(node).resolve("output.log"), listener, main, arguments));
    }

    Jvm process(int node) {
        return Objects.requireNonNull(processes.get(node));
    }

    void await(String what, BooleanSupplier condition) throws IOException, InterruptedException {
        long deadlineNs = System.nanoTime() + TIMEOUT.toNanos();
        while (!condition.getAsBoolean()) {
            if (System.nanoTime() - deadlineNs > 0) {
                throw new IOException("Timed out waiting for " + what + "; see the logs in " + directory);
            }
            Thread.sleep(10);
        }
    }

    @Override
    public void close() {
        pairs.forEach(Pair::stopProducers);
        processes.values().forEach(Jvm::kill);
    }
}
