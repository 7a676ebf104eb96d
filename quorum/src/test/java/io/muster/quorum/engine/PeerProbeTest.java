package io.muster.quorum.engine;

import static io.muster.quorum.engine.QuorumHarness.PATIENCE;
import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import io.muster.quorum.engine.QuorumHarness.Node;
import io.muster.quorum.wire.PeerChannels;
import io.muster.quorum.wire.PeerProbe;
import java.nio.file.Path;
import org.apache.ratis.server.RaftServer;
import org.apache.ratis.server.RaftServerRpc;
import org.apache.ratis.thirdparty.io.grpc.ConnectivityState;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

@Tag("quorum-7")
class PeerProbeTest {
    @TempDir
    Path dir;

    @Test
    void aLeaderAnswersAProbe() throws Exception {
        try (var quorum = new QuorumHarness(dir, 2, QuorumHarness.PATIENT)) {
            Node leader = quorum.startAndElect();
            RaftServer.Division follower =
                    quorum.node(3 - leader.storage.identity().nodeId()).log.division();
            var probe = PeerProbe.request(
                    follower.getMemberId(), leader.log.division().getId());

            assertThat(follower.getRaftServer().getServerRpc().async().readIndexAsync(probe))
                    .succeedsWithin(PATIENCE);
        }
    }

    @Test
    void aFollowerKeepsItsHeartbeatChannelConnected() throws Exception {
        try (var quorum = new QuorumHarness(dir, 3, QuorumHarness.PATIENT)) {
            int follower = quorum.startAndElect().storage.identity().nodeId() % 3 + 1;
            RaftServerRpc rpc =
                    quorum.node(follower).log.division().getRaftServer().getServerRpc();
            var other = quorum.node(follower % 3 + 1).log.division().getId();

            await().atMost(PATIENCE)
                    .until(() ->
                            new PeerChannels(rpc).heartbeatChannel(other).getState(false) == ConnectivityState.READY);
        }
    }
}
