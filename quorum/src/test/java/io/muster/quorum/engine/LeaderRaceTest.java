package io.muster.quorum.engine;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import io.muster.metadata.log.VoterSeat;
import io.muster.quorum.engine.QuorumHarness.Node;
import io.muster.quorum.wire.RatisIds;
import io.muster.quorum.wire.RatisReflection;
import java.io.IOException;
import java.nio.file.Path;
import java.util.List;
import java.util.concurrent.FutureTask;
import java.util.concurrent.TimeUnit;
import org.apache.ratis.proto.RaftProtos.LogEntryProto;
import org.apache.ratis.server.leader.FollowerInfo;
import org.apache.ratis.server.leader.LogAppender;
import org.apache.ratis.server.leader.LogAppenderBase;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** A leader's appenders fail, restart or linger while it transfers leadership, changes the voters or steps down. */
@Tag("quorum-7")
class LeaderRaceTest {
    private final RaftFirewall firewall = new RaftFirewall();
    private final QuorumHarness quorum;
    private final Node leader;

    LeaderRaceTest(@TempDir Path dir) throws IOException {
        quorum = new QuorumHarness(dir, firewall.firstId, 3, QuorumHarness.PATIENT, List.of(), -1);
        leader = quorum.startAndElect();
    }

    @AfterEach
    void stop() {
        quorum.close();
        firewall.close();
    }

    @Test
    void aTransferThatFailsAtOnceBlocksNoWrite() throws Exception {
        QuorumHarness.appendMany(leader, 1);
        List<LogAppender> appenders = LeaderParts.appenders(leader);
        LogAppender restarting = appenders.getFirst();
        var transfer = new FutureTask<>(() -> leader.log
                .transferTo(RatisIds.nodeId(restarting.getFollowerId()))
                .toCompletableFuture()
                .get(10, TimeUnit.SECONDS));
        // The request waits for the monitor while Ratis replaces the appender of the successor.
        synchronized (leader.log.division()) {
            Thread caller = Thread.ofPlatform().start(transfer);
            await().pollInSameThread().until(() -> caller.getState() == Thread.State.WAITING);
            appenders.remove(restarting);
        }
        assertThat(transfer.get()).isFalse();
        appenders.add(restarting);

        QuorumHarness.appendMany(leader, 1);
    }

    @Test
    void aLeaderCommitsItsRemovalAlthoughAnAppenderRestarts() throws Exception {
        QuorumHarness.appendMany(leader, 1);
        quorum.awaitOffset(1);
        List<VoterSeat> others = leader.log.seats().stream()
                .filter(seat -> !seat.raftId().equals(leader.log.raftId()))
                .toList();
        long last = leader.log.division().getRaftLog().getNextIndex() + 1;
        LogAppender appender = LeaderParts.appenders(leader).getFirst();
        int party = RatisIds.nodeId(appender.getFollowerId()) - firewall.firstId;
        firewall.appends = (to, append) -> to != party
                || append.getEntriesList().stream().map(LogEntryProto::getIndex).noneMatch(index -> index == last);
        var change = leader.log.changeVoters(leader.log.seats(), others).toCompletableFuture();
        await().until(() ->
                LeaderParts.appenders(leader).getLast().getFollower().getMatchIndex() == last);

        LeaderParts.state(leader).restart(appender);
        firewall.open();

        change.get(10, TimeUnit.SECONDS);
        assertThat(leader.log.division().getRaftLog().getLastCommittedIndex()).isEqualTo(last);
    }

    /** Its request could name an entry of its own term beside the commit index of the next leader. */
    @Test
    void aDeposedAppenderSendsNothing() throws Exception {
        LogAppender appender = LeaderParts.appenders(leader).getFirst();

        leader.log.cancelVoterChange().toCompletableFuture().get(10, TimeUnit.SECONDS);

        assertThat(appender.newAppendEntriesRequest(0, true)).isNull();
    }

    /** Ratis's appender fails if a reply changes the follower's next index while it prepares a request. */
    @Test
    void anAppenderThatFailsOnItsNextIndexIsReplaced() throws Exception {
        QuorumHarness.appendMany(leader, 1);
        quorum.awaitOffset(1);
        LogAppender appender = LeaderParts.appenders(leader).getFirst();
        FollowerInfo follower = appender.getFollower();
        Object overtaken = RatisReflection.proxy(FollowerInfo.class, (_, method, args) -> {
            if (method.getName().equals("increaseNextIndex")) {
                follower.setNextIndex((long) args[0] + 1);
            }
            return RatisReflection.forward(method, follower, args);
        });
        RatisReflection.write(RatisReflection.field(LogAppenderBase.class, "follower"), appender, overtaken);

        QuorumHarness.appendMany(leader, 1);

        quorum.awaitOffset(2);
        assertThat(LeaderParts.appenders(leader)).hasSize(2).doesNotContain(appender);
    }

    @Test
    void itNamesAFollowerThatAnswersButTakesNoEntries() throws Exception {
        QuorumHarness.appendMany(leader, 1);
        int follower = RatisIds.nodeId(LeaderParts.appenders(leader).getFirst().getFollowerId());
        firewall.appends = (to, append) -> to != follower - firewall.firstId || append.getEntriesCount() == 0;
        QuorumHarness.appendMany(leader, 1);
        assertThat(leader.log.votersTakingNoEntries()).isEmpty();

        await().atMost(QuorumHarness.PATIENCE).until(leader.log::votersTakingNoEntries, List.of(follower)::equals);

        firewall.open();
        await().until(() -> leader.log.votersTakingNoEntries().isEmpty());
    }
}
