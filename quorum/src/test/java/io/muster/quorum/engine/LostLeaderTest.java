package io.muster.quorum.engine;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import io.muster.metadata.log.VoterSeat;
import io.muster.net.HostPort;
import io.muster.quorum.engine.QuorumHarness.Node;
import io.muster.quorum.wire.RaftHeader;
import io.muster.quorum.wire.RatisIds;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.concurrent.TimeUnit;
import java.util.stream.Stream;
import org.apache.ratis.proto.RaftProtos.RequestVoteRequestProto;
import org.apache.ratis.proto.grpc.RaftServerProtocolServiceGrpc;
import org.apache.ratis.protocol.RaftGroupMemberId;
import org.apache.ratis.protocol.RaftPeerId;
import org.apache.ratis.server.protocol.TermIndex;
import org.apache.ratis.thirdparty.io.grpc.netty.NettyChannelBuilder;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/**
 * The followers of a dead leader elect the next one in one election. The election timeout is so long that a second election
 * would be noticed.
 */
class LostLeaderTest {

    @TempDir
    private Path dir;

    private static int id(Node node) {
        return node.storage.identity().nodeId();
    }

    /** The last in line notices the death first. The notice is repeated, because a follower ignores it until it has seen the connections close. */
    private static Node tellAllUntilElected(QuorumHarness quorum, int dead) {
        List<Node> nodes = new ArrayList<>();
        quorum.nodes().forEach(nodes::add);
        Collections.reverse(nodes);
        await("a new leader").atMost(QuorumHarness.PATIENCE).until(() -> {
            nodes.forEach(node -> node.log.leaderIsGone(dead, () -> true));
            return quorum.leader() != null;
        });
        return quorum.awaitLeader();
    }

    private static Node startAndElect(QuorumHarness quorum) throws Exception {
        Node leader = quorum.startAndElect();
        QuorumHarness.appendMany(leader, 10);
        quorum.awaitOffset(10);
        return leader;
    }

    @Test
    @Tag("gate")
    void firstInLineIsElectedAlthoughAllNoticeTheDeathAtOnce() throws Exception {
        try (var quorum = new QuorumHarness(dir, 3, settings -> settings.withElectionTimeoutMs(5_000, 10_000))) {
            Node leader = startAndElect(quorum);
            long epoch = leader.listener.leadingEpoch;
            quorum.stop(id(leader));

            Node next = tellAllUntilElected(quorum, id(leader));

            assertThat(id(next)).isEqualTo(id(leader) == 1 ? 2 : 1);
            assertThat(next.listener.leadingEpoch).isEqualTo(epoch + 1);
        }
    }

    @Test
    @Tag("gate")
    void nextInLineIsElectedIfTheFirstIsDeadToo() throws Exception {
        try (var quorum = new QuorumHarness(dir, 5, settings -> settings.withElectionTimeoutMs(5_000, 10_000))) {
            Node leader = startAndElect(quorum);
            long epoch = leader.listener.leadingEpoch;
            int first = id(leader) == 1 ? 2 : 1;
            quorum.stop(first);
            quorum.stop(id(leader));

            Node next = tellAllUntilElected(quorum, id(leader));

            assertThat(id(next)).isEqualTo(id(quorum.nodes().iterator().next()));
            assertThat(next.listener.leadingEpoch).isEqualTo(epoch + 1);
        }
    }

    @Test
    @Tag("gate")
    void firstInLineSucceedsASilentLeader() throws Exception {
        try (var quorum = new QuorumHarness(dir, 3, settings -> settings.withElectionTimeoutMs(3_000, 6_000))) {
            Node leader = startAndElect(quorum);
            long epoch = leader.listener.leadingEpoch;
            try (var ratisTimers = new ElectionTimers()) {
                quorum.stop(id(leader));

                Node next = quorum.awaitLeader();

                assertThat(id(next)).isEqualTo(id(leader) == 1 ? 2 : 1);
                assertThat(next.listener.leadingEpoch).isEqualTo(epoch + 1);
                assertThat(quorum.nodes())
                        .flatMap(ratisTimers::eventsOf)
                        .noneMatch(event -> event.contains("change to CANDIDATE"));
            }
        }
    }

    /** The test times out before a random election timeout expires. */
    @Test
    @Tag("quorum-7")
    void aLongerLogTakesOverFromTheFirstInLine() throws Exception {
        try (var quorum = new QuorumHarness(dir, 1, settings -> settings.withElectionTimeoutMs(25_000, 50_000))) {
            Node leader = startAndElect(quorum);
            quorum.startNewcomer(2);
            Node longer = quorum.startNewcomer(3);
            VoterSeat direct = quorum.seat(2);
            int port = QuorumHarness.freePort();
            try (var relay = new Relay(port, HostPort.parse(direct.endpoint()).port())) {
                for (VoterSeat seat : List.of(new VoterSeat(direct.raftId(), 2, "127.0.0.1:" + port), quorum.seat(3))) {
                    VoterChangeTest.changeAtTheLeader(
                            quorum,
                            now -> Stream.concat(now.log.seats().stream(), Stream.of(seat))
                                    .toList());
                }
                QuorumHarness.appendMany(leader, 1);
                quorum.awaitOffset(11);
                relay.stallAt("the last entry", false);
                QuorumHarness.outcome(QuorumHarness.append(leader, QuorumHarness.request("last", "the last entry")));
                longer.log.relocate(direct.raftId(), HostPort.parse(direct.endpoint()));
                quorum.stop(1);
            }

            assertThat(tellAllUntilElected(quorum, 1)).isSameAs(longer);
        }
    }

    @ParameterizedTest(name = "the connection to the candidate is silent, too: {0}")
    @Tag("quorum-1")
    @ValueSource(booleans = {false, true})
    void voteIsGrantedWhileOwnPreVoteWaitsForSilentLeader(boolean isCandidateSilent) throws Exception {
        try (var quorum = new QuorumHarness(dir, 3, settings -> settings.withElectionTimeoutMs(4_000, 4_500))) {
            List<Relay> relays = List.of(quorum.relayTo(1), quorum.relayTo(2), quorum.relayTo(3));
            Node leader = startAndElect(quorum);
            long epoch = leader.listener.leadingEpoch;
            int candidate = id(leader) % 3 + 1;
            int voter = candidate % 3 + 1;
            var vote = RequestVoteRequestProto.newBuilder()
                    .setServerRequest(RaftHeader.from(
                            RaftGroupMemberId.valueOf(
                                    RaftPeerId.valueOf("" + candidate), RatisIds.groupId(leader.storage)),
                            RaftPeerId.valueOf("" + voter)))
                    .setCandidateTerm(epoch + 1)
                    .setCandidateLastEntry(TermIndex.valueOf(epoch, 1_000).toProto())
                    .build();
            if (isCandidateSilent) {
                relays.get(candidate - 1).cut();
            }
            quorum.stop(candidate);
            relays.get(id(leader) - 1).cut();
            quorum.stop(id(leader));
            await("Ratis's pre-vote")
                    .atMost(20, TimeUnit.SECONDS)
                    .until(() -> Thread.getAllStackTraces().keySet().stream()
                            .anyMatch(thread -> thread.getName().matches(voter + "@.*LeaderElection.*")));

            var channel = NettyChannelBuilder.forAddress(
                            "127.0.0.1", quorum.settings(voter).bindPort())
                    .usePlaintext()
                    .build();
            try {
                // The deadline expires before the pre-vote times out.
                var stub =
                        RaftServerProtocolServiceGrpc.newBlockingStub(channel).withDeadlineAfter(2, TimeUnit.SECONDS);
                assertThat(stub.requestVote(vote).getServerReply().getSuccess()).isTrue();
            } finally {
                channel.shutdownNow();
            }
        }
    }
}
