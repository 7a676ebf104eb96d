package io.muster.it.kubernetes;

import static org.assertj.core.api.Assertions.assertThat;

import io.muster.it.lab.Skip;
import java.io.BufferedReader;
import java.io.IOException;
import java.io.InputStreamReader;
import java.io.PrintStream;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Map;

/**
 * A JVM in new network, mount and PID namespaces, which plays scenes on one cluster. It has no route to the outside. Its processes and its files,
 * except for the logs, end with it.
 */
final class Lab {
    /** The lab's files. The tmpfs on {@code /run} exists only in its mount namespace. */
    static final Path DIR = Path.of("/run/lab");

    private static final String PASSED = "passed";
    private static final String ISOLATE = """
            exec unshare --net --mount --pid --fork --kill-child --mount-proc sh -ec '
                mount -t tmpfs -o mode=755 lab /run
                mkdir -m 755 "$HOME"
                umask 022
                ip link set lo up
                "$@"' lab "$@"
            """;

    private final Release release;
    private final Path log;
    private final Process process;
    private final BufferedReader results;

    /** @param first names the directory of the logs */
    Lab(Release release, Scene first) throws IOException {
        Skip.unless(System.getProperty("user.name").equals("root"), "namespaces need root");
        this.release = release;
        Path logs =
                Path.of("target", "kubernetes-reports", release + "-" + first).toAbsolutePath();
        Shell.run("rm -rf \"$1\" && mkdir -p \"$1\"", logs);
        log = logs.resolve("lab.log");
        ProcessBuilder builder = Shell.command(
                ISOLATE,
                Path.of(System.getProperty("java.home"), "bin", "java"),
                "-XX:+UseSerialGC",
                "-XX:TieredStopAtLevel=1",
                "-Dmuster.dist=" + System.getProperty("muster.dist"),
                Lab.class.getName(),
                logs);
        Map<String, String> environment = builder.environment();
        environment.clear();
        environment.put("HOME", DIR.toString());
        environment.put("PATH", release.install() + ":/usr/sbin:/usr/bin:/sbin:/bin");
        environment.put("CLASSPATH", System.getProperty("java.class.path"));
        process = builder.redirectError(log.toFile()).start();
        results = process.inputReader(StandardCharsets.UTF_8);
    }

    /** False after a failed scene, which may have left the cluster in any state. */
    boolean runs(Release wanted) {
        return release == wanted && process.isAlive();
    }

    void play(Scene scene) throws IOException, InterruptedException {
        process.getOutputStream().write((scene + "\n").getBytes(StandardCharsets.UTF_8));
        process.getOutputStream().flush();
        if (!PASSED.equals(results.readLine())) {
            close();
            String all = Files.readString(log);
            throw new AssertionError(scene + " failed; the pods' logs are beside " + log + "\n"
                    + all.substring(Math.max(0, all.lastIndexOf("== " + scene))));
        }
    }

    void close() throws IOException, InterruptedException {
        process.getOutputStream().close();
        process.waitFor();
    }

    /** The inside: reads the names of scenes, and confirms each that has passed. */
    public static void main(String[] args) {
        PrintStream confirmations = System.out;
        System.setOut(System.err);
        try (BufferedReader scenes = new BufferedReader(new InputStreamReader(System.in, StandardCharsets.UTF_8))) {
            assertThat(ProcessHandle.current().parent().map(ProcessHandle::pid))
                    .as("the parent is the first process of a new PID namespace")
                    .contains(1L);
            Cluster cluster = new Cluster(Path.of(args[0]));
            for (String name = scenes.readLine(); name != null; name = scenes.readLine()) {
                Cluster.log("== " + name);
                Scene.valueOf(name).play(cluster);
                confirmations.println(PASSED);
            }
            System.exit(0);
        } catch (IOException | RuntimeException | AssertionError e) {
            fail(e);
        }
    }

    /** Fails the current scene at once, from any thread of the lab. */
    static void fail(Throwable cause) {
        cause.printStackTrace();
        System.exit(1);
    }
}
