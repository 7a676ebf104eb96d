package lock;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.io.IOException;
import java.net.InetAddress;
import java.net.ServerSocket;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.HashMap;
import java.util.Map;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.TimeUnit;
import org.apache.activemq.artemis.lockmanager.DistributedLock;
import org.apache.activemq.artemis.lockmanager.MutableLong;
import org.apache.activemq.artemis.lockmanager.UnavailableStateException;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;

/** Two managers, as {@code artemis activation set} uses them. Their members end with the JVM, so all tests share one cluster. */
@Timeout(120)
class MusterLockTest {
    private static final String VOTER = freeAddress();
    private static final String BOOTSTRAP = freeAddress();
    private static final Map<String, String> ONE = keys(1, BOOTSTRAP);
    private static final Map<String, String> TWO = keys(2, freeAddress());

    private final MusterLockManager one = new MusterLockManager(ONE);
    private final MusterLockManager two = new MusterLockManager(TWO);

    private static Map<String, String> keys(int node, String listener) {
        try {
            return Map.of(
                    "cluster.name",
                    "lock-test",
                    "node.id",
                    Integer.toString(node),
                    "log.dir",
                    Files.createTempDirectory(Path.of("target"), "lock-test").toString(),
                    "listener",
                    listener,
                    "controller.quorum.bootstrap.servers",
                    BOOTSTRAP,
                    "controller.quorum.voters",
                    "1@" + VOTER);
        } catch (IOException e) {
            throw new AssertionError(e);
        }
    }

    private static String freeAddress() {
        try (ServerSocket socket = new ServerSocket(0, 1, InetAddress.getByName("127.0.0.1"))) {
            return "127.0.0.1:" + socket.getLocalPort();
        } catch (IOException e) {
            throw new AssertionError(e);
        }
    }

    @BeforeEach
    void start() throws Exception {
        one.start();
        assertTrue(two.start(1, TimeUnit.MINUTES));
    }

    @AfterEach
    void stop() {
        one.stop();
        two.stop();
    }

    @Test
    void tryLockWithoutATimeoutIsTrueExactlyIfTheLockIsFree() throws Exception {
        DistributedLock holder = one.getDistributedLock("turns");
        DistributedLock other = two.getDistributedLock("turns");
        for (int turn = 0; turn < 20; turn++) {
            assertTrue(holder.tryLock(), "turn " + turn);
            assertFalse(other.tryLock(), "turn " + turn);
            assertTrue(holder.isHeldByCaller());
            assertFalse(other.isHeldByCaller());
            holder.unlock();

            DistributedLock last = holder;
            holder = other;
            other = last;
        }
    }

    @Test
    void aFailedAttemptLeavesTheElection() throws Exception {
        assertTrue(one.getDistributedLock("left").tryLock());
        assertFalse(two.getDistributedLock("left").tryLock(50, TimeUnit.MILLISECONDS));
        one.getDistributedLock("left").close();
        assertTrue(one.getDistributedLock("left").tryLock());
    }

    @Test
    void anyBrokerReadsTheSequenceAndOnlyTheHolderSetsIt() throws Exception {
        MutableLong ours = one.getMutableLong("sequence");
        MutableLong theirs = two.getMutableLong("sequence");
        assertEquals(0, theirs.get());
        assertTrue(one.getDistributedLock("sequence").tryLock());
        assertTrue(ours.compareAndSet(0, -1));
        assertEquals(-1, theirs.get());
        assertThrows(UnavailableStateException.class, () -> theirs.set(7));

        one.stop();
        assertTrue(two.getDistributedLock("sequence").tryLock());
        assertEquals(-1, theirs.get());
    }

    @Test
    void aUseThatCannotBeGuardedIsRefused() throws Exception {
        DistributedLock lock = one.getDistributedLock("unguarded");
        assertTrue(lock.tryLock());
        assertThrows(IllegalArgumentException.class, () -> lock.addListener(() -> {}));
    }

    @Test
    void aMistypedKeyIsNamed() {
        Map<String, String> keys = new HashMap<>(ONE);
        keys.put("node.idd", "3");
        var failure = assertThrows(ExecutionException.class, new MusterLockManager(keys)::start);
        assertTrue(failure.toString().contains("node.idd"), failure.toString());
    }
}
