package io.muster.quorum.engine;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.awaitility.Awaitility.await;

import io.muster.metadata.record.LogCodec;
import io.muster.quorum.engine.QuorumHarness.Node;
import io.muster.quorum.files.RatisLogReader;
import io.muster.quorum.wire.ProtobufBridge;
import io.muster.task.SharedThreads;
import java.io.IOException;
import java.nio.file.Path;
import java.util.List;
import java.util.concurrent.Callable;
import java.util.concurrent.FutureTask;
import org.apache.ratis.proto.RaftProtos.AppendEntriesReplyProto.AppendResult;
import org.apache.ratis.proto.RaftProtos.LogEntryProto;
import org.apache.ratis.proto.RaftProtos.StateMachineLogEntryProto;
import org.apache.ratis.protocol.ClientId;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** A voter has committed entries 0 and 1 of term 1, and has entry 2 too. Then leaders name other entries. */
@Tag("gate")
class DivergenceTest {
    private final QuorumHarness quorum;
    private final Node node;
    private final ScriptedLeader first;
    private final ScriptedLeader second;

    DivergenceTest(@TempDir Path dir) throws IOException {
        quorum = new QuorumHarness(dir, 3, settings -> settings.withElectionTimeoutMs(30_000, 60_000));
        node = quorum.start(1);
        first = new ScriptedLeader(quorum, 1);
        second = new ScriptedLeader(quorum, 2).as(3);
        first.append(null, 1, entry(first, 0), entry(first, 1), entry(first, 2));
        awaitApplied(1);
    }

    @AfterEach
    void stop() {
        quorum.close();
    }

    private static LogEntryProto entry(ScriptedLeader leader, long index) {
        return leader.configuration(index, 1, 2, 3);
    }

    private void awaitApplied(long index) {
        await().until(() -> node.log.replication().appliedIndex() == index);
    }

    private void assertHaltsAt(Callable<?> message) throws IOException {
        assertThat(node.log.voterView()).isPresent();
        SharedThreads.BLOCKING.execute(new FutureTask<>(message));

        await().until(() -> node.listener.heard.contains("leader -1"));
        assertThat(node.listener.failures).singleElement().asString().contains("other changes than its leader");
        assertThat(node.log.voterView()).as("the basis of promises").isEmpty();
        assertThatThrownBy(() -> new ScriptedLeader(quorum, 9).requestVote(entry(second, 9)))
                .hasMessageContaining("UNAVAILABLE");
        assertThat(RatisLogReader.last(node.storage.raftDirectory())).isEqualTo(new RatisLogReader.Last(1, 2));
    }

    @Test
    void anEntryThatReplacesACommittedOneHaltsTheVoterAlsoAfterARestart() throws IOException {
        assertHaltsAt(() -> second.offer(entry(first, 0), 0, entry(second, 1)));

        quorum.stop(1);
        assertThatThrownBy(() -> quorum.start(1)).hasMessageContaining("other changes than its leader");
    }

    @Test
    void soDoesAHeartbeatAfterSuchAnEntry() throws IOException {
        assertHaltsAt(() -> second.offer(entry(second, 1), 1));
    }

    @Test
    void soDoesASnapshotThatEndsInOne() throws IOException {
        assertHaltsAt(() -> second.offerSnapshot(1, entry(second, 1), true));
    }

    @Test
    void anUncommittedEntryADeposedLeaderAndAnotherClusterProveNothing() {
        assertThat(second.append(entry(first, 1), 2, entry(second, 2))).isEqualTo(2);
        awaitApplied(2);

        assertThat(first.offer(entry(first, 2), 1).getResult()).isEqualTo(AppendResult.NOT_LEADER);
        assertThat(second.offer(entry(second, 9), 9).getResult()).isEqualTo(AppendResult.INCONSISTENCY);
        var foreign = new ScriptedLeader(quorum, 3, true);
        assertThatThrownBy(() -> foreign.offer(entry(first, 0), 1, entry(foreign, 1)))
                .hasMessage("no reply");

        assertThat(second.ofLog(7).offer(entry(second, 1), 1).getResult())
                .as("an earlier cluster of this name")
                .isEqualTo(AppendResult.INCONSISTENCY);

        assertThat(node.log.halt()).isEmpty();
        assertThat(second.append(entry(second, 2), 2, entry(second, 3))).isEqualTo(3);
    }

    @Test
    void theLeaderOfAnotherLogIsIgnored() {
        var batch = QuorumHarness.batchAt(0, 1, QuorumHarness.cluster());
        var data = ProtobufBridge.toRatis(LogCodec.entry(LogCodec.FIRST_LEVEL, 1, List.of(batch)));
        var founding = LogEntryProto.newBuilder()
                .setTerm(1)
                .setIndex(3)
                .setStateMachineLogEntry(StateMachineLogEntryProto.newBuilder()
                        .setLogData(data)
                        .setClientId(ClientId.randomId().toByteString()))
                .build();
        first.append(entry(first, 2), 3, founding);
        awaitApplied(3);

        assertThatThrownBy(() -> second.ofLog(7).offer(founding, 4, entry(second, 4)))
                .hasMessage("no reply");

        assertThat(first.append(founding, 4, entry(first, 4))).isEqualTo(4);
    }
}
