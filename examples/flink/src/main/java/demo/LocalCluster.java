package demo;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.function.BooleanSupplier;
import java.util.function.Consumer;
import org.apache.flink.runtime.taskexecutor.TaskManagerRunner;
import org.apache.flink.shaded.zookeeper3.org.apache.zookeeper.server.ZooKeeperServerMain;

/** Three job managers, a task manager and {@link SumJob}, as processes on loopback. Use it from one thread. */
final class LocalCluster implements AutoCloseable {
    static final List<Integer> JOB_MANAGERS = List.of(1, 2, 3);
    private static final Duration TIMEOUT = Duration.ofMinutes(2);

    private final Backend backend;
    private final Path directory;
    private final List<String> settings;
    private final Ports ports = Ports.free();
    private final History history = new History();
    /** By name. */
    private final Map<String, Jvm> processes = new ConcurrentHashMap<>();
    /** The processes that must not exit. */
    private final Set<Jvm> servers = ConcurrentHashMap.newKeySet();
    /** The job managers that take part in the election. */
    private final Set<Integer> contenders = ConcurrentHashMap.newKeySet();

    private volatile boolean hasElected;

    /** @param extraSettings lines for config.yaml */
    LocalCluster(Backend backend, Path directory, String... extraSettings) throws IOException {
        this.backend = backend;
        this.directory = Files.createDirectories(directory).toAbsolutePath();
        settings = new ArrayList<>(Files.readAllLines(Path.of("config.yaml")));
        settings.add("execution.checkpointing.dir: file://" + this.directory.resolve("checkpoints"));
        settings.add("high-availability.storageDir: file://" + this.directory.resolve("ha"));
        settings.addAll(backend.settings(ports));
        settings.addAll(List.of(extraSettings));
        Runtime.getRuntime().addShutdownHook(new Thread(this::close));
    }

    /** Returns when the job has completed a checkpoint. */
    void start() throws IOException, InterruptedException {
        if (backend == Backend.ZOOKEEPER) {
            startZooKeeper();
        }
        for (int id : JOB_MANAGERS) {
            startJobManager(id);
        }
        await("a leader", () -> hasElected && contenders.containsAll(JOB_MANAGERS));
        String config = configure("taskmanager", List.of());
        servers.add(launch("taskmanager", history::readTaskManager, TaskManagerRunner.class, "--configDir", config));
        Jvm client = submitJob();
        if (client.exitCode() != 0) {
            throw new IOException("Could not submit the job; see " + client.log());
        }
        await("the first checkpoint", history::hasRecovered);
    }

    /** Returns the client when it has ended. */
    Jvm submitJob() throws IOException, InterruptedException {
        Jvm client = launch(
                "client",
                line -> {},
                SumJob.class,
                configure("client", List.of()),
                directory.resolve("output").toString());
        await("the client", client::hasEnded);
        return client;
    }

    /**
     * Signals the leader right after its next checkpoint, when a store that lags would lose it. Waits until the job has recovered.
     *
     * @param signal KILL, TERM or STOP
     * @return the id of that job manager
     */
    int failLeader(String signal) throws IOException, InterruptedException {
        awaitCheckpoints(1);
        int id = history.leader();
        if (!signal.equals("STOP")) {
            servers.remove(jobManager(id));
        }
        history.begin("SIG" + signal + " of job manager " + id);
        jobManager(id).signal(signal);
        await("the restore", history::hasRecovered);
        return id;
    }

    /** Resumes or restarts a job manager after {@link #failLeader}. */
    void bringBack(int id) throws IOException, InterruptedException {
        if (servers.contains(jobManager(id))) {
            jobManager(id).signal("CONT");
        } else {
            await("the exit of job manager " + id, jobManager(id)::hasEnded);
            startJobManager(id);
            await("job manager " + id, () -> contenders.contains(id));
        }
    }

    void awaitCheckpoints(int count) throws IOException, InterruptedException {
        long id = history.newestCheckpoint() + count;
        await("checkpoint " + id, () -> history.newestCheckpoint() >= id);
    }

    void await(String what, BooleanSupplier condition) throws IOException, InterruptedException {
        long deadlineNs = System.nanoTime() + TIMEOUT.toNanos();
        while (!condition.getAsBoolean()) {
            for (Jvm server : servers) {
                if (server.hasEnded()) {
                    throw new IOException(
                            "A process has exited with code " + server.exitCode() + "; see " + server.log());
                }
            }
            if (System.nanoTime() - deadlineNs > 0) {
                throw new IOException("Timed out waiting for " + what + "; see the logs in " + directory);
            }
            Thread.sleep(10);
        }
    }

    History history() {
        return history;
    }

    Ports ports() {
        return ports;
    }

    Output output() throws IOException {
        return Output.read(directory.resolve("output"));
    }

    /** Stops the cluster, and returns what is wrong with the job's history and output. */
    List<String> stopAndCheck() throws IOException {
        List<String> problems = new ArrayList<>(history.problems());
        close();
        output().problem().ifPresent(problems::add);
        return problems;
    }

    private Jvm jobManager(int id) {
        return Objects.requireNonNull(processes.get("jobmanager-" + id));
    }

    private void startJobManager(int id) throws IOException {
        String name = "jobmanager-" + id;
        String config = configure(name, backend.jobManagerSettings(ports, id, directory.resolve(name)));
        contenders.remove(id);
        servers.add(launch(name, line -> readJobManager(id, line), backend.jobManager(), "--configDir", config));
    }

    private void readJobManager(int id, String line) {
        if (line.contains("LeaderContender has been registered")) {
            contenders.add(id);
        } else if (line.contains("was granted leadership")) {
            hasElected = true;
        }
        history.readJobManager(id, line);
    }

    /** One server, from Flink's own jar. It rounds the end of a session up to the next tick. */
    private void startZooKeeper() throws IOException {
        Path config = Files.write(
                directory.resolve("zoo.cfg"),
                List.of(
                        "dataDir=" + directory.resolve("zookeeper"),
                        "clientPortAddress=" + Ports.HOST,
                        "clientPort=" + ports.zooKeeper(),
                        "tickTime=" + Backend.SESSION_MS / 10,
                        "admin.enableServer=false"));
        servers.add(launch("zookeeper", line -> {}, ZooKeeperServerMain.class, config.toString()));
    }

    /** Writes the config.yaml of a process, and returns its directory. */
    private String configure(String name, List<String> ownSettings) throws IOException {
        Path own = Files.createDirectories(directory.resolve(name));
        List<String> lines = new ArrayList<>(settings);
        lines.addAll(ownSettings);
        lines.addAll(List.of("io.tmp.dirs: " + own, "web.tmpdir: " + own));
        Files.write(own.resolve("config.yaml"), lines);
        return own.toString();
    }

    private Jvm launch(String name, Consumer<String> listener, Class<?> main, String... arguments) throws IOException {
        Jvm jvm = new Jvm(directory.resolve(name + ".log"), listener, main, arguments);
        processes.put(name, jvm);
        return jvm;
    }

    @Override
    public void close() {
        servers.clear();
        processes.values().forEach(Jvm::kill);
    }
}
