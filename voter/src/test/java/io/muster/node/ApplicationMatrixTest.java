package io.muster.node;

import static java.util.Objects.requireNonNull;
import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import io.muster.config.ports.FreePorts;
import io.muster.error.MusterException;
import io.muster.exit.ExitHandler;
import io.muster.exit.NodeExit;
import io.muster.metadata.storage.StorageDirectory;
import io.muster.node.config.NodeConfigReader;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.Arrays;
import java.util.EnumSet;
import java.util.Map;
import java.util.Random;
import java.util.Set;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.LinkedBlockingQueue;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.stream.IntStream;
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

/**
 * Every {@link Deed} in every {@link Place}, in this JVM. What needs a JVM of its own, since it ends it, is in {@link
 * ApplicationExitMatrixTest}.
 */
@Timeout(180)
@Tag("applications-4")
class ApplicationMatrixTest {
    private static final Duration SOON = Duration.ofSeconds(60);
    private static final Set<Deed> ENDING = EnumSet.of(Deed.CLOSE, Deed.RE_ENTER);
    private static final AtomicInteger NUMBER = new AtomicInteger();

    @TempDir
    static Path dir;

    private static LocalCluster cluster;
    private static volatile @Nullable MusterNode broker;
    private static Culprit culprit = new Culprit(() -> broker);

    @BeforeAll
    static void start() {
        cluster = new LocalCluster(dir, 1, 1, "controller");
        cluster.start(1);
    }

    @AfterAll
    static void stop() {
        culprit.hung.countDown();
        cluster.close();
    }

    static Stream<Arguments> callbacks() {
        return cells(EnumSet.range(Place.PREPARE, Place.HEALTH));
    }

    static Stream<Arguments> handler() {
        return cells(EnumSet.of(Place.HANDLER));
    }

    private static Stream<Arguments> cells(Set<Place> places) {
        return places.stream()
                .flatMap(place -> Arrays.stream(Deed.values())
                        .filter(deed -> deed != Deed.SYSTEM_EXIT)
                        .map(deed -> Arguments.of(place, deed)));
    }

    private static MusterNode livingBroker() throws InterruptedException {
        MusterNode now = broker;
        if (now == null || now.awaitExit(Duration.ZERO).isPresent()) {
            culprit = new Culprit(() -> broker);
            now = cluster.start(2, culprit, exit -> {}, Map.of("shutdown.timeout.ms", "3000"));
            broker = now;
        }
        assertThat(now.awaitUnfenced(SOON)).isTrue();
        return now;
    }

    private static void awaitLed(String resource) {
        await().atMost(SOON).until(() -> culprit.led.contains(resource));
    }

    /** Expected everywhere: other partitions are led as before, no interrupt reaches them, and the node ends when it is told to. */
    @ParameterizedTest(name = "{0} x {1}")
    @MethodSource("callbacks")
    void inACallback(Place place, Deed deed) throws Exception {
        MusterNode node = livingBroker();
        String guilty = "guilty-" + NUMBER.incrementAndGet();
        String innocent = "innocent-" + NUMBER.get();
        boolean stays = place == Place.PREPARE || place == Place.LEAD;
        culprit.plan(place, deed, guilty);
        if (place != Place.HEALTH) {
            cluster.create(guilty, 1, 1);
        }
        if (place == Place.RELEASE || place == Place.DROP) {
            awaitLed(guilty);
            cluster.beginDeletion(guilty);
        }
        assertThat(culprit.began.await(60, TimeUnit.SECONDS)).isTrue();

        if (ENDING.contains(deed)) {
            assertThat(culprit.outcomes.poll(60, TimeUnit.SECONDS)).isEqualTo("returned");
            assertThat(node.awaitExit(SOON))
                    .hasValueSatisfying(exit -> assertThat(exit.isOrderly()).isTrue());
            assertThat(cluster.portIsClosed(2)).isTrue();
            broker = null;
        } else {
            if (place == Place.HEALTH) {
                // What does not say that it is well is fenced for a moment: that is the answer, and it is taken back.
                culprit.hung.countDown();
            }
            await().atMost(SOON).ignoreException(MusterException.class).until(() -> {
                cluster.create(innocent, 1, 1);
                return true;
            });
            awaitLed(innocent);
            culprit.hung.countDown();
            if (deed != Deed.THROW && deed != Deed.ERROR) {
                assertThat(culprit.outcomes.poll(60, TimeUnit.SECONDS))
                        .isEqualTo(deed == Deed.AWAIT_EXIT ? "refused" : "returned");
            }
            if (stays) {
                awaitLed(guilty);
            }
            assertThat(node.awaitUnfenced(SOON)).isTrue();
            cluster.delete(innocent);
        }
        assertThat(culprit.interrupted).hasValue(0);
        if (stays) {
            cluster.delete(guilty);
        }
    }

    /** A hung call is waited for no longer than the time to stop and the lease; what it does not concern was handed over before. */
    @ParameterizedTest(name = "{0}")
    @MethodSource("hanging")
    void closeWhileACallHangs(Place place) throws Exception {
        MusterNode node = livingBroker();
        String guilty = "hung-" + NUMBER.incrementAndGet();
        culprit.plan(place, Deed.HANG, guilty);
        if (place != Place.HEALTH) {
            cluster.create(guilty, 1, 1);
        }
        if (place == Place.RELEASE) {
            awaitLed(guilty);
            cluster.beginDeletion(guilty);
        }
        assertThat(culprit.began.await(60, TimeUnit.SECONDS)).isTrue();
        node.close();
        assertThat(cluster.portIsClosed(2)).isTrue();
        assertThat(node.awaitExit(Duration.ZERO)).isPresent();
        broker = null;
        culprit.hung.countDown();
        if (place == Place.PREPARE || place == Place.LEAD) {
            cluster.delete(guilty);
        }
    }

    static Stream<Place> hanging() {
        return EnumSet.of(Place.PREPARE, Place.LEAD, Place.RELEASE, Place.HEALTH).stream();
    }

    /** Expected everywhere: the handler is told when the port is closed, and the node has ended whatever the handler does. */
    @ParameterizedTest(name = "{0} x {1}")
    @MethodSource("handler")
    void inTheFailureHandler(Place place, Deed deed) throws Exception {
        int id = 100 + NUMBER.incrementAndGet();
        int[] ports =
                IntStream.generate(new FreePorts(new Random())::next).limit(2).toArray();
        Path data = dir.resolve("data-" + id);
        StorageDirectory.format(data, LocalCluster.CLUSTER_ID, id, false);
        Path config = Files.writeString(
                dir.resolve("node-" + id + ".properties"),
                "node.id=" + id + "\nprocess.roles=broker\nlog.dir=" + data + "\nlistener=127.0.0.1:" + ports[0]
                        + "\ncontroller.quorum.bootstrap.servers=127.0.0.1:" + ports[1] + "\n");
        LinkedBlockingQueue<String> outcomes = new LinkedBlockingQueue<>();
        CountDownLatch hung = new CountDownLatch(1);
        CountDownLatch began = new CountDownLatch(1);
        MusterNode[] mine = new MusterNode[1];
        ExitHandler handler = exit -> {
            began.countDown();
            try {
                outcomes.add(deed.outcome(() -> mine[0], hung));
            } catch (RuntimeException e) {
                throw e;
            } catch (Exception e) {
                throw new IllegalStateException(e);
            }
        };
        mine[0] = MusterNode.start(NodeConfigReader.read(config), new LedPartitions(), handler);
        requireNonNull(mine[0]).fail("planted");
        assertThat(began.await(60, TimeUnit.SECONDS)).isTrue();
        mine[0].close();
        assertThat(mine[0].awaitExit(SOON))
                .hasValueSatisfying(exit -> assertThat(exit.code()).isEqualTo(NodeExit.FAILED));
        if (deed == Deed.AWAIT_EXIT) {
            assertThat(outcomes.poll(60, TimeUnit.SECONDS)).isEqualTo("exit " + NodeExit.FAILED);
        } else if (deed != Deed.THROW && deed != Deed.ERROR && deed != Deed.HANG) {
            assertThat(outcomes.poll(60, TimeUnit.SECONDS)).isEqualTo("returned");
        }
        hung.countDown();
        // The directory's lock is free: the node is gone as far as anybody can tell.
        MusterNode next = MusterNode.start(NodeConfigReader.read(config), new LedPartitions(), exit -> {});
        next.close();
    }
}
