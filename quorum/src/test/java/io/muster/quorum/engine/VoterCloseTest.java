package io.muster.quorum.engine;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import ch.qos.logback.classic.Level;
import ch.qos.logback.classic.Logger;
import ch.qos.logback.classic.spi.ILoggingEvent;
import ch.qos.logback.core.read.ListAppender;
import io.muster.metadata.log.AppendOutcome;
import io.muster.metadata.log.VoterSeat;
import io.muster.quorum.engine.QuorumHarness.Node;
import io.muster.quorum.wire.RatisReflection;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.stream.Stream;
import org.apache.ratis.server.raftlog.RaftLogBase;
import org.apache.ratis.thirdparty.com.google.common.util.concurrent.Uninterruptibles;
import org.apache.ratis.util.AwaitToRun;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.condition.EnabledOnOs;
import org.junit.jupiter.api.condition.OS;
import org.junit.jupiter.api.io.TempDir;
import org.slf4j.LoggerFactory;

/** What a voter's close does not wait for, as Ratis logs it, and what it does not leave open. */
@Tag("quorum-7")
class VoterCloseTest {
    @TempDir
    Path dir;

    @Test
    void itDoesNotWaitForTheStreamsToASilentFollower() throws Exception {
        try (var quorum = new QuorumHarness(dir, 3, QuorumHarness.PATIENT)) {
            List<Relay> relays = List.of(quorum.relayTo(1), quorum.relayTo(2), quorum.relayTo(3));
            Node leader = quorum.startAndElect();
            QuorumHarness.appendMany(leader, 3);
            relays.forEach(Relay::cut);

            assertThat(logged("grpc.GrpcUtil", leader.log::close)).noneMatch(line -> line.contains("Timed out"));
        }
    }

    @Test
    void itDoesNotDeadlockWithAnEvictionFromTheCache() throws Exception {
        try (var quorum = new QuorumHarness(dir, 1, QuorumHarness.PATIENT)) {
            Node leader = quorum.startAndElect();
            var log = (RaftLogBase) leader.log.division().getRaftLog();
            var isEvicting = new AtomicBoolean();
            var eviction = new AwaitToRun("eviction", () -> {
                isEvicting.set(true);
                Uninterruptibles.sleepUninterruptibly(Duration.ofSeconds(1)); // until the close has the lock
                log.writeLock().close();
            });
            ((AwaitToRun) RatisReflection.part(log, "cacheEviction")).close();
            RatisReflection.write(RatisReflection.field(log.getClass(), "cacheEviction"), log, eviction.start());
            await().pollInterval(Duration.ofMillis(5)).until(() -> {
                eviction.signal();
                return isEvicting.get();
            });

            Thread closing = Thread.ofPlatform().daemon().start(() -> quorum.stop(1));

            assertThat(closing.join(QuorumHarness.PATIENCE)).isTrue();
        }
    }

    @Test
    @EnabledOnOs(OS.LINUX)
    void aSnapshotIsClosedWhenItsTransferFails() throws Exception {
        try (var quorum = new QuorumHarness(dir, 1, QuorumHarness.PATIENT)) {
            sendSlowSnapshot(quorum).close();

            await().atMost(QuorumHarness.PATIENCE).until(() -> openSnapshots(quorum) == 0);
        }
    }

    /** Ratis waits up to 5 s for the appenders, and holds the division's monitor meanwhile. */
    @Test
    @EnabledOnOs(OS.LINUX)
    void aStepDownDoesNotWaitForASnapshotTransfer() throws Exception {
        try (var quorum = new QuorumHarness(dir, 1, QuorumHarness.PATIENT);
                Relay relay = sendSlowSnapshot(quorum)) {
            relay.cut();

            quorum.node(1).log.cancelVoterChange().toCompletableFuture().get(); // fails after 2 s

            assertThat(openSnapshots(quorum)).isZero();
        }
    }

    /** Returns the link to a new voter, while the leader sends a snapshot over it. */
    private static Relay sendSlowSnapshot(QuorumHarness quorum) throws Exception {
        Node leader = quorum.startAndElect();
        QuorumHarness.appendMany(leader, 1);
        for (int i = 0; i < 4; i++) {
            assertThat(QuorumHarness.outcome(QuorumHarness.append(leader, QuorumHarness.noise("r" + i, 600_000))))
                    .isEqualTo(AppendOutcome.COMMITTED);
        }
        leader.log.takeSnapshot().toCompletableFuture().get();
        Node added = quorum.startNewcomer(2);
        int port = QuorumHarness.freePort();
        var relay = new Relay(
                port,
                added.log
                        .division()
                        .getRaftServer()
                        .getServerRpc()
                        .getInetSocketAddress()
                        .getPort());
        relay.limit(100_000);
        var change = leader.log.changeVoters(
                leader.log.seats(),
                List.of(leader.log.seats().get(0), new VoterSeat(added.log.raftId(), 2, "127.0.0.1:" + port)));
        await().atMost(QuorumHarness.PATIENCE)
                .until(() -> openSnapshots(quorum) > 0
                        || change.toCompletableFuture().isDone());
        assertThat(change).isNotDone();
        return relay;
    }

    private static long openSnapshots(QuorumHarness quorum) throws IOException {
        Path own = quorum.directory(1).toRealPath();
        try (Stream<Path> descriptors = Files.list(Path.of("/proc/self/fd"))) {
            return descriptors
                    .map(VoterCloseTest::target)
                    .filter(file -> file.startsWith(own)
                            && String.valueOf(file.getFileName()).startsWith("snapshot"))
                    .count();
        }
    }

    private static Path target(Path descriptor) {
        try {
            return Files.readSymbolicLink(descriptor);
        } catch (IOException closedMeanwhile) {
            return descriptor;
        }
    }

    private static List<String> logged(String ratisClass, Runnable action) {
        Logger logger = (Logger) LoggerFactory.getLogger("org.apache.ratis." + ratisClass);
        Level before = logger.getLevel();
        var events = new ListAppender<ILoggingEvent>();
        events.start();
        logger.addAppender(events);
        logger.setLevel(Level.INFO);
        try {
            action.run();
        } finally {
            logger.setLevel(before);
            logger.detachAppender(events);
        }
        return events.list.stream().map(ILoggingEvent::getFormattedMessage).toList();
    }
}
