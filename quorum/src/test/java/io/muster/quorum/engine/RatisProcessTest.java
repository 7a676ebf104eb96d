package io.muster.quorum.engine;

import static org.assertj.core.api.Assertions.assertThat;

import io.muster.config.Voter;
import io.muster.net.HostPort;
import io.muster.quorum.QuorumSettings;
import java.net.InetAddress;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.concurrent.TimeUnit;
import java.util.stream.Stream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Workarounds that depend on JVM-wide state, each in a new JVM. */
@Tag("quorum-7")
class RatisProcessTest {
    @TempDir
    Path dir;

    @Test
    void anUncaughtExceptionReachesTheHandlerOfTheApplication() throws Exception {
        assertThat(run("handler")).contains("handled: expected");
    }

    @Test
    void aVoterStartsUnderAContextClassLoaderWithoutRatis() throws Exception {
        assertThat(run("loader")).contains("loader restored: true");
    }

    @Test
    void votersConnectAlthoughTheJvmCachesTheirOldAddress() throws Exception {
        assertThat(run("names")).contains("elected; the JVM has voter/127.0.0.2");
    }

    private String run(String scenario) throws Exception {
        Path output = dir.resolve("output");
        Process child = new ProcessBuilder(
                        ProcessHandle.current().info().command().orElseThrow(),
                        "-XX:TieredStopAtLevel=1",
                        "-Djdk.net.hosts.file=" + Files.createFile(dir.resolve("hosts")),
                        "-Dsun.net.inetaddr.ttl=-1",
                        "--class-path=" + System.getProperty("java.class.path"),
                        Application.class.getName(),
                        scenario,
                        dir.toString())
                .redirectOutput(output.toFile())
                .redirectErrorStream(true)
                .start();
        try {
            assertThat(child.waitFor(1, TimeUnit.MINUTES)).isTrue();
            return Files.readString(output);
        } finally {
            child.destroyForcibly();
        }
    }

    static final class Application {
        public static void main(String[] args) throws Exception {
            Path dir = Path.of(args[1]);
            try {
                switch (args[0]) {
                    case "handler" -> throwInAThread(dir);
                    case "loader" -> startWithAnotherLoader(dir);
                    default -> electAtANewAddress(dir);
                }
            } catch (Exception | Error e) {
                e.printStackTrace(System.out);
            }
            Runtime.getRuntime().halt(0);
        }

        private static void throwInAThread(Path dir) throws Exception {
            Thread.setDefaultUncaughtExceptionHandler((thread, e) -> System.out.println("handled: " + e.getMessage()));
            new QuorumHarness(dir, 1, settings -> settings).start(1);
            Thread failing = new Thread(() -> {
                throw new IllegalStateException("expected");
            });
            failing.start();
            failing.join();
        }

        private static void startWithAnotherLoader(Path dir) throws Exception {
            var quorum = new QuorumHarness(dir, 1, settings -> settings);
            ClassLoader other = ClassLoader.getPlatformClassLoader();
            Thread.currentThread().setContextClassLoader(other);
            quorum.start(1);
            QuorumHarness.appendMany(quorum.awaitLeader(), 1);
            System.out.println(
                    "loader restored: " + other.equals(Thread.currentThread().getContextClassLoader()));
        }

        private static void electAtANewAddress(Path dir) throws Exception {
            Files.writeString(dir.resolve("hosts"), "127.0.0.2 voter\n");
            var unused = InetAddress.getAllByName("voter");
            Files.writeString(dir.resolve("hosts"), "127.0.0.1 " + String.join(" ", spellings("voter")) + "\n");
            var quorum = new QuorumHarness(dir, 2, Application::byName);
            quorum.startAll();
            quorum.awaitLeader();
            System.out.println("elected; the JVM has " + InetAddress.getAllByName("voter")[0]);
        }

        private static QuorumSettings byName(QuorumSettings settings) {
            List<Voter> named = settings.voters().stream()
                    .map(voter -> new Voter(
                            voter.id(), new HostPort("voter", voter.endpoint().port())))
                    .toList();
            return QuorumSettings.of(named, "127.0.0.1", 0);
        }

        /** Unlike DNS, the JDK's hosts file is case-sensitive. */
        private static List<String> spellings(String name) {
            return name.isEmpty()
                    ? List.of("")
                    : spellings(name.substring(1)).stream()
                            .flatMap(rest ->
                                    Stream.of(name.charAt(0) + rest, Character.toUpperCase(name.charAt(0)) + rest))
                            .toList();
        }
    }
}
