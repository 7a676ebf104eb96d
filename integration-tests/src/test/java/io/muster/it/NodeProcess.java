package io.muster.it;

import io.muster.testkit.process.ManagedProcess;
import io.muster.testkit.process.NodeHosts;
import java.io.IOException;
import java.io.InputStream;
import java.net.URI;
import java.net.URISyntaxException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import org.jspecify.annotations.Nullable;

/** A node of a {@link ProcessCluster}. Timeouts fail the test. Not thread-safe. */
public final class NodeProcess extends ManagedProcess {
    /** Usually {@code muster node} runs on epoll, and a program on NIO, because it has no JVM flags. This reverses both. */
    public static final boolean SWAPS_TRANSPORTS = "swapped".equals(System.getProperty("test.transports"));

    /** A voter logs this when it begins to take part in elections. */
    public static final String JOINED_QUORUM = "started in the quorum";

    private final Path config;
    private final Path dir;
    private final NodeHosts hosts;
    private final int rpcPort;
    private final int httpPort;
    private final List<String> nodeArgs;
    private Map<String, String> environment = Map.of();
    private Path home = Distribution.home();
    private @Nullable Class<?> hostProgram;
    private Artifact artifact = Artifact.DISTRIBUTION;

    public NodeProcess(
            int id, Path dir, Path config, NodeHosts hosts, int rpcPort, int httpPort, List<String> nodeArgs) {
        super(id, dir.resolveSibling(config.getFileName().toString().replace(".properties", ".log")), false);
        this.dir = dir;
        this.config = config;
        this.hosts = hosts;
        this.rpcPort = rpcPort;
        this.httpPort = httpPort;
        this.nodeArgs = List.copyOf(nodeArgs);
    }

    public Path config() {
        return config;
    }

    /** The storage directory. */
    public Path dir() {
        return dir;
    }

    public int rpcPort() {
        return rpcPort;
    }

    public int httpPort() {
        return httpPort;
    }

    /** IP address of its listeners. */
    public String host() {
        return hosts.address(id());
    }

    public String endpoint() {
        return host() + ":" + rpcPort;
    }

    /** The distribution that starts come from. */
    public Path home() {
        return home;
    }

    /** Starts come from this distribution from now on. */
    public void setHome(Path distribution) {
        home = distribution;
    }

    /** Environment variables of every start from now on. */
    public void setEnvironment(Map<String, String> variables) {
        environment = Map.copyOf(variables);
    }

    /** From now on {@link #start} runs the node inside this program. */
    public void setHostProgram(Class<?> program) {
        hostProgram = program;
    }

    /** The libraries of a host program while its home is this build. */
    public void setArtifact(Artifact libraries) {
        artifact = libraries;
    }

    @Override
    public void start() {
        start(new String[0]);
    }

    public void start(String... extra) {
        if (hostProgram != null) {
            startInside(hostProgram, extra);
        } else {
            startWith(Map.of(), extra);
        }
    }

    /** Starts the node with further environment variables. */
    public void startWith(Map<String, String> env, String... extra) {
        List<String> command =
                new ArrayList<>(List.of(home.resolve("bin/muster").toString(), "node", "-c", config.toString()));
        command.addAll(nodeArgs);
        command.addAll(List.of(extra));
        run(command, env);
    }

    /** Starts the node inside a program of these tests, which is given the config file and the node's arguments. */
    public void startInside(Class<?> program, String... extra) {
        String libraries = home.equals(Distribution.home()) ? artifact.classPath() : Distribution.classPath(home);
        startProgram(libraries + ":" + classesOf(program), program.getName(), extra);
    }

    /** Likewise for any program. */
    public void startProgram(String classPath, String mainClass, String... extra) {
        List<String> command = javaCommand(classPath);
        command.addAll(List.of(mainClass, config.toString()));
        command.addAll(nodeArgs);
        command.addAll(List.of(extra));
        run(command, Map.of());
    }

    /** The command for a program on the distribution's jars, without its main class. */
    public static List<String> javaCommand(String classPath) {
        List<String> command = new ArrayList<>(List.of(
                Path.of(System.getProperty("java.home", ""), "bin", "java").toString(),
                "-Xmx512m",
                "-XX:TieredStopAtLevel=1",
                "-XX:+UseSerialGC",
                "-Dio.muster.shaded.io.netty.jfr.enabled=false",
                "-Dorg.apache.ratis.thirdparty.io.netty.jfr.enabled=false",
                "-Dlogback.configurationFile=" + Distribution.home().resolve("conf/logback.xml"),
                "-Djava.util.logging.config.file=" + Distribution.home().resolve("conf/logging.properties"),
                "-cp",
                classPath));
        if (SWAPS_TRANSPORTS) {
            command.add("--enable-native-access=ALL-UNNAMED");
        }
        if (classPath.startsWith(Distribution.classPath())) { // the archive fits no other jars
            Distribution.classArchive().ifPresent(archive -> command.add("-XX:SharedArchiveFile=" + archive));
        }
        return command;
    }

    /** Where the class file of a program of these tests is. */
    public static Path classesOf(Class<?> program) {
        try {
            return Path.of(
                    program.getProtectionDomain().getCodeSource().getLocation().toURI());
        } catch (URISyntaxException e) {
            throw new IllegalStateException(e);
        }
    }

    private void run(List<String> words, Map<String, String> env) {
        List<String> command = new ArrayList<>(hosts.launcher(id()));
        command.addAll(words);
        Map<String, String> variables = new HashMap<>(Map.of("MUSTER_HEAP_OPTS", "-Xms64m -Xmx512m"));
        variables.putAll(environment);
        variables.putAll(env);
        if (SWAPS_TRANSPORTS) {
            variables.merge(
                    "MUSTER_NODE_OPTS",
                    "-Dio.muster.shaded.io.netty.transport.noNative=true",
                    (given, nio) -> given + " " + nio);
        }
        launch(command, variables);
    }

    @Override
    public void kill() {
        super.kill();
        awaitExit(0);
    }

    /** Kills the process if it is running. */
    public void destroy() {
        if (isAlive()) {
            kill();
        }
    }

    /** Sends SIGTERM and returns the exit code. */
    public int stop() {
        terminate();
        return awaitExit(30);
    }

    public void hangUp() {
        signal("HUP");
    }

    /** Returns the exit code. */
    public int awaitExit(int seconds) {
        if (!awaitExit(Duration.ofSeconds(seconds))) {
            throw new AssertionError("timed out waiting for node " + id() + " to exit\n" + tail());
        }
        return exitCode().orElseThrow(() -> new IllegalStateException("node " + id() + " was never started"));
    }

    /** The length of {@link #output()} in bytes. Thread-safe. */
    public long outputBytes() {
        return log().toFile().length();
    }

    /** The output with one character for each byte, so that values of {@link #outputBytes} are indexes into it. */
    public String rawOutput() {
        return new String(output().getBytes(StandardCharsets.UTF_8), StandardCharsets.ISO_8859_1);
    }

    /** The last lines the node printed, for messages. */
    public String tail() {
        return "--- last lines of node " + id() + "\n" + String.join("\n", lastLines(30));
    }

    /** Its log lines about an expired lease, of all its processes. */
    public List<String> lapses() {
        return output().lines()
                .filter(line -> line.contains("the lease has expired"))
                .toList();
    }

    /** The value of a metric without labels. */
    public double metric(String name) throws IOException {
        return Double.parseDouble(
                Script.found("(?m)^" + name + " (.*)", metrics()).get(0));
    }

    /** The response of {@code /metrics}. */
    public String metrics() throws IOException {
        try (InputStream in = URI.create("http://" + host() + ":" + httpPort() + "/metrics")
                .toURL()
                .openStream()) {
            return new String(in.readAllBytes(), StandardCharsets.UTF_8);
        }
    }
}
