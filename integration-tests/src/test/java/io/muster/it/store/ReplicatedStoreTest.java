package io.muster.it.store;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.muster.agent.Partition;
import io.muster.agent.RetryLater;
import io.muster.it.history.DataChecker;
import io.muster.it.history.DataSize;
import io.muster.it.history.Rule;
import io.muster.it.history.Violation;
import io.muster.rpc.v1.PartitionInfo;
import io.muster.testkit.FakeOwnership;
import java.io.IOException;
import java.nio.file.Path;
import java.util.List;
import java.util.Optional;
import java.util.stream.IntStream;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** The test plays the controller. The store loses nothing under a correct one, and does not hide the bugs of a wrong one. */
@Tag("gate")
class ReplicatedStoreTest {
    private static final String RESOURCE = ReplicatedStore.PREFIX + "test";

    private final PartitionInfo.Builder info = PartitionInfo.newBuilder();
    private final StoreFiles files;
    private final List<ReplicatedStore> brokers;
    private FakeOwnership ownership = FakeOwnership.of(RESOURCE, 0, 0);
    private final Partition partition = ownership.partition();

    ReplicatedStoreTest(@TempDir Path dir) {
        files = new StoreFiles(dir);
        brokers = IntStream.rangeClosed(1, 3)
                .mapToObj(id -> new ReplicatedStore(id, files, unused -> Optional.of(info.build())))
                .toList();
    }

    private ReplicatedStore broker(int id) {
        return brokers.get(id - 1);
    }

    private void setReady(Integer... ids) {
        info.clearReady().addAllReady(List.of(ids));
    }

    private void leadAndWrite(int id) {
        ownership.end();
        info.setLeader(id).setLeaderEpoch(info.getLeaderEpoch() + 1);
        ownership = FakeOwnership.of(RESOURCE, 0, info.getLeaderEpoch());
        broker(id).lead(ownership);
        broker(id).writeToAll();
    }

    private void assertBroken(Rule... rules) {
        assertThat(DataChecker.checkWithoutLoss(files.events()))
                .extracting(Violation::rule)
                .containsExactly(rules);
    }

    @BeforeEach
    void brokerOneLeadsAndBrokerTwoHasCopied() throws Exception {
        broker(1).prepare(partition);
        setReady(1);
        leadAndWrite(1);
        broker(2).prepare(partition);
    }

    @Test
    void aCopyIsListedUntilItIsDropped() {
        assertThat(files.stored(2)).containsExactly(partition);

        broker(2).drop(partition);
        assertThat(files.stored(2)).isEmpty();
    }

    @Test
    void aFollowerGetsWritesBeforeItIsReadyAndADeposedLeaderWritesNothing() {
        broker(1).writeToAll();
        setReady(2);
        leadAndWrite(2);
        broker(1).writeToAll();
        broker(1).drop(partition);
        assertBroken();
        assertThat(DataSize.of(files.events())).isEqualTo(new DataSize(3, 1, 1));
        assertThat(files.copies().get(partition.toString())).containsOnlyKeys(2);
    }

    @Test
    void electingAReplicaThatLeftTheReadySetLosesWrites() {
        setReady(1, 2);
        broker(1).writeToAll();
        setReady(1);
        broker(1).writeToAll();
        setReady(2);
        leadAndWrite(2);
        assertBroken(Rule.LEADER_HAS_WRITES);
    }

    @Test
    void countingAPrepareUnderAnEarlierLeaderLosesWrites() throws Exception {
        broker(3).prepare(partition);
        setReady(2);
        leadAndWrite(2);
        setReady(2, 3);
        leadAndWrite(3);
        assertBroken(Rule.LEADER_HAS_WRITES);
    }

    @Test
    void droppingTheLastCopyIsSeen() {
        broker(2).drop(partition);
        broker(1).drop(partition);
        assertBroken(Rule.LAST_COPY_KEPT);
    }

    @Test
    void nothingIsAcknowledgedWhileAReadyReplicaHasLostItsDisk() {
        setReady(1, 2);
        files.loseDisk(2);
        broker(1).writeToAll();
        assertThat(DataSize.of(files.events()).writes()).isEqualTo(1);
    }

    @Test
    void prepareWaitsForALeaderAndFailsOnRequest() {
        info.setLeader(-1);
        assertThatThrownBy(() -> broker(3).prepare(partition)).isInstanceOf(RetryLater.class);
        files.setFault(3, PrepareFault.FAILS);
        assertThatThrownBy(() -> broker(3).prepare(partition)).isInstanceOf(IOException.class);
    }
}
