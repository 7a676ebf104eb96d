package io.muster.quorum.engine;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import io.muster.quorum.engine.QuorumHarness.Node;
import java.io.IOException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Leadership transfers that are in progress when the 2 s timeout of an earlier transfer expires. */
@Tag("quorum-7")
class HandoverTest {
    private static final long NEXT_TRANSFER_MS = 1800;
    private static final long AFTER_TIMEOUT_MS = 2200;

    private final RaftFirewall firewall = new RaftFirewall();
    private QuorumHarness quorum;
    private Node leader;
    private Node successor;
    private long firstTransferNs;

    @BeforeEach
    void transferAndReturn(@TempDir Path dir) throws Exception {
        quorum = start(dir);
        leader = quorum.startAndElect();
        successor = quorum.node(id(leader) == firewall.firstId ? firewall.firstId + 1 : firewall.firstId);
        QuorumHarness.appendMany(leader, 1);
        firstTransferNs = System.nanoTime();
        assertTakesOver(successor, transfer(leader, successor));
        assertTakesOver(leader, transfer(successor, leader));
        at(NEXT_TRANSFER_MS).join();
    }

    @AfterEach
    void stop() {
        quorum.close();
        firewall.close();
    }

    @Test
    void succeedsIfTheSuccessorIsStillCampaigning() throws Exception {
        CompletableFuture<Boolean> passes = at(AFTER_TIMEOUT_MS);
        firewall.candidates = party -> passes.join();

        assertTakesOver(successor, transfer(leader, successor));
    }

    @Test
    void succeedsIfTheSuccessorIsStillCatchingUp() throws Exception {
        CompletableFuture<Boolean> passes = at(AFTER_TIMEOUT_MS);
        firewall.appends = (to, append) -> to != id(successor) - firewall.firstId || passes.join();
        QuorumHarness.appendMany(leader, 1);

        assertTakesOver(successor, transfer(leader, successor));
    }

    @Test
    void failsAtItsOwnTimeoutAndTheLeaderCommitsAgain() throws Exception {
        firewall.appends = (to, append) -> to != id(successor) - firewall.firstId || append.getEntriesCount() == 0;
        QuorumHarness.appendMany(leader, 1);
        long startNs = System.nanoTime();

        assertThat(transfer(leader, successor).get(10, TimeUnit.SECONDS)).isFalse();

        assertThat(Duration.ofNanos(System.nanoTime() - startNs)).isGreaterThan(Duration.ofMillis(1900));
        QuorumHarness.appendMany(leader, 1);
    }

    private QuorumHarness start(Path dir) throws IOException {
        return new QuorumHarness(dir, firewall.firstId, 3, QuorumHarness.PATIENT, List.of(), -1);
    }

    /** Completes with true this long after the first transfer began. */
    private CompletableFuture<Boolean> at(long ms) {
        long leftNs = firstTransferNs + TimeUnit.MILLISECONDS.toNanos(ms) - System.nanoTime();
        return new CompletableFuture<Boolean>().completeOnTimeout(true, leftNs, TimeUnit.NANOSECONDS);
    }

    private static CompletableFuture<Boolean> transfer(Node from, Node to) {
        return from.log.transferTo(id(to)).toCompletableFuture();
    }

    private static void assertTakesOver(Node next, CompletableFuture<Boolean> transfer) throws Exception {
        assertThat(transfer.get(10, TimeUnit.SECONDS)).as("transferred").isTrue();
        await().pollInterval(Duration.ofMillis(5)).until(() -> next.listener.leadingEpoch != 0);
    }

    private static int id(Node node) {
        return node.storage.identity().nodeId();
    }
}
