package io.muster.node;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import io.muster.exit.ExitHandler;
import io.muster.metadata.image.broker.Broker;
import io.muster.node.config.NodeConfigReader;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.Arrays;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.Arguments;
import org.junit.jupiter.params.provider.MethodSource;

/** {@link System#exit} in every {@link Place}, and every {@link Deed} in a shutdown hook, in a JVM of its own. */
@Timeout(180)
@Tag("faults-1")
class ApplicationExitMatrixTest {
    private static final Duration SOON = Duration.ofSeconds(90);
    private static final AtomicInteger NUMBER = new AtomicInteger();
    private static final String GUILTY = "guilty";

    @TempDir
    static Path dir;

    private static LocalCluster cluster;

    @BeforeAll
    static void start() throws Exception {
        cluster = new LocalCluster(dir, 1, 1);
        cluster.start(1);
        assertThat(cluster.node(1).awaitUnfenced(SOON)).isTrue();
    }

    @AfterAll
    static void stop() {
        cluster.close();
    }

    static Stream<Arguments> cells() {
        Stream<Arguments> exits = Arrays.stream(Place.values())
                .filter(place -> place != Place.SHUTDOWN_HOOK)
                .map(place -> Arguments.of(place, Deed.SYSTEM_EXIT));
        Stream<Arguments> hooks = Arrays.stream(Deed.values()).map(deed -> Arguments.of(Place.SHUTDOWN_HOOK, deed));
        return Stream.concat(exits, hooks);
    }

    /** The program: a broker that does the deed in the place. */
    static final class Program {
        private static volatile @Nullable MusterNode node;

        private Program() {}

        public static void main(String[] args) throws Exception {
            Place place = Place.valueOf(args[1]);
            Deed deed = Deed.valueOf(args[2]);
            Culprit culprit = new Culprit(() -> node);
            ExitHandler handler = exit -> doIt(deed);
            MusterNode mine = MusterNode.start(
                    NodeConfigReader.read(Path.of(args[0]), Map.of("shutdown.timeout.ms", "3000")), culprit, handler);
            node = mine;
            mine.closeAtShutdown(timeout -> {});
            if (place == Place.SHUTDOWN_HOOK) {
                Runtime.getRuntime().addShutdownHook(new Thread(() -> doIt(deed), "program-hook"));
            }
            System.out.println("unfenced " + mine.awaitUnfenced(SOON));
            await().atMost(SOON).until(() -> culprit.led.stream().anyMatch(name -> name.startsWith("orders")));
            if (place == Place.HEALTH) {
                System.out.println("leads");
            }
            culprit.plan(place, deed, GUILTY);
            System.out.println("leads");
            switch (place) {
                case HANDLER -> mine.fail("planted");
                case SHUTDOWN_HOOK -> System.exit(Deed.EXIT_CODE);
                default -> {}
            }
            new CountDownLatch(1).await();
        }

        private static void doIt(Deed deed) {
            try {
                System.out.println(deed.outcome(() -> node, new CountDownLatch(1)));
            } catch (RuntimeException e) {
                throw e;
            } catch (Exception e) {
                throw new IllegalStateException(e);
            }
        }
    }

    /**
     * Expected everywhere: what the program led is handed over, its port closes, and the JVM ends with the code that was asked for,
     * but where the JVM itself waits for ever: for a hook that hangs, also in System.exit.
     */
    @ParameterizedTest(name = "{0} x {1}")
    @MethodSource("cells")
    void theJvmIsToldToEnd(Place place, Deed deed) throws Exception {
        String orders = "orders-" + NUMBER.incrementAndGet();
        boolean jvmWaitsForEver = place == Place.SHUTDOWN_HOOK && (deed == Deed.HANG || deed == Deed.SYSTEM_EXIT);
        Path out = dir.resolve(place + "-" + deed + ".out");
        Process program = new ProcessBuilder(List.of(
                        Path.of(System.getProperty("java.home"), "bin", "java").toString(),
                        "-Xmx200m",
                        "-XX:TieredStopAtLevel=1",
                        "-cp",
                        System.getProperty("java.class.path"),
                        Program.class.getName(),
                        cluster.config(2).toString(),
                        place.name(),
                        deed.name()))
                .redirectErrorStream(true)
                .redirectOutput(out.toFile())
                .start();
        try {
            await().atMost(SOON).until(() -> said(out).contains("unfenced true"));
            cluster.create(orders, 2, 2);
            await().atMost(SOON).until(() -> said(out).contains("leads\n"));
            boolean partition = place.compareTo(Place.DROP) <= 0;
            if (partition) {
                // As many as brokers, so that the program gets one of them.
                cluster.create(GUILTY, 2, 2);
                if (place == Place.RELEASE || place == Place.DROP) {
                    await().atMost(SOON).until(() -> leads(2, GUILTY));
                    cluster.beginDeletion(GUILTY);
                }
            }
            if (!jvmWaitsForEver) {
                assertThat(program.waitFor(SOON.toSeconds(), TimeUnit.SECONDS))
                        .as(() -> said(out))
                        .isTrue();
                assertThat(program.exitValue()).as(() -> said(out)).isEqualTo(Deed.EXIT_CODE);
            }
            await().atMost(SOON).until(() -> cluster.portIsClosed(2));
            await().atMost(SOON).until(() -> leads(1, orders) && !leads(2, orders));
            Broker broker = cluster.node(1).image().broker(2).orElseThrow();
            assertThat(broker.isFenced() || broker.state().name().equals("STOPPING"))
                    .isTrue();
        } finally {
            program.destroyForcibly().waitFor();
            cluster.delete(orders);
            if (cluster.node(1).image().resource(GUILTY).isPresent()) {
                cluster.delete(GUILTY);
            }
        }
    }

    private static boolean leads(int broker, String resource) {
        var image = cluster.node(1).image();
        var found = image.resource(resource);
        if (found.isEmpty()) {
            return false;
        }
        for (int p = 0; p < found.get().partitions(); p++) {
            if (image.partition(found.get().id(), p)
                    .filter(s -> s.leader() == broker)
                    .isPresent()) {
                return true;
            }
        }
        return false;
    }

    private static String said(Path out) {
        try {
            return Files.readString(out, StandardCharsets.UTF_8);
        } catch (IOException e) {
            return "";
        }
    }
}
