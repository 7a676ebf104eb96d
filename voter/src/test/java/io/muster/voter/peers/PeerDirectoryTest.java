package io.muster.voter.peers;

import static org.assertj.core.api.Assertions.assertThat;

import io.muster.config.Voter;
import io.muster.metadata.image.MetadataImage;
import io.muster.net.HostPort;
import io.muster.rpc.v1.DescribeNodeReply;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;

class PeerDirectoryTest {
    private static final HostPort SEED = HostPort.parse("seed:1");
    private static final HostPort DERIVED = HostPort.parse("derived:1");
    private static final Voter SECOND = new Voter(2, HostPort.parse("n2:2"));
    private static final Voter UNLISTED = new Voter(3, HostPort.parse("n3:2"));

    private final Map<String, DescribeNodeReply.Builder> nodes = new HashMap<>();
    private final List<HostPort> asked = new ArrayList<>();
    private final PeerDirectory peers = new PeerDirectory(
            this::ask,
            "ours",
            1,
            new PeerDirectory.Seeds(
                    HostPort.parse("n1:1"), List.of(SEED), Set.of(1, 2), voter -> Optional.of(DERIVED), Stream::empty),
            () -> Set.of(1, 2, 3),
            () -> MetadataImage.EMPTY);

    private CompletableFuture<Optional<DescribeNodeReply>> ask(HostPort server) {
        asked.add(server);
        return CompletableFuture.completedFuture(
                Optional.ofNullable(nodes.get(server.toString())).map(DescribeNodeReply.Builder::build));
    }

    private static DescribeNodeReply.Builder voter(int id) {
        return DescribeNodeReply.newBuilder()
                .setClusterId("ours")
                .setNodeId(id)
                .addRoles("controller")
                .setAdvertisedListener("n" + id + ":1");
    }

    @Test
    void aVoterBeyondTheBootstrapServersIsFoundThroughAnother() {
        nodes.put("seed:1", voter(2).putVoterListeners(3, "n3:1"));
        nodes.put("n3:1", voter(3));
        peers.search();
        peers.search();

        assertThat(peers.endpoints()).isEqualTo(Map.of(1, "n1:1", 2, "seed:1", 3, "n3:1"));
        assertThat(peers.notice().getAdvertisedVotersMap()).isEqualTo(Map.of(2, "n2:1"));
        assertThat(asked).hasSize(2);
    }

    @Test
    void anAddressOfSeveralVotersIsNotAnnounced() {
        peers.onReply(HostPort.parse("seed:1"), voter(2).build());
        peers.onReply(HostPort.parse("seed:1"), voter(3).build());

        assertThat(peers.endpoints().values()).containsExactlyInAnyOrder("n1:1", "n2:1", "n3:1");
    }

    @Test
    void aQuestionReplacesAWorkingAddressOnlyAfterAMove() {
        peers.onReply(HostPort.parse("seed:1"), voter(2).build());
        peers.onQuestion(2, "n2:1");
        peers.onQuestion(2, "");
        assertThat(peers.endpointOf(2)).contains("seed:1");

        peers.onQuestion(2, "moved:1");
        assertThat(peers.endpointOf(2)).contains("moved:1");
    }

    @Test
    void whatAdmissionFindsIsNotAnnounced() {
        peers.onSurveyed(
                SEED,
                Optional.of(voter(2).setClusterId("theirs")
                        .setAdvertisedListener("seed:1")
                        .build()));
        peers.onAsked(2, SEED, true);

        assertThat(peers.isOwnListener(2, SEED)).isTrue();
        assertThat(peers.answersAt(2, SEED)).isTrue();
        assertThat(peers.addressOf(2)).isEmpty();
        assertThat(peers.endpoints()).containsOnlyKeys(1);
    }

    @Test
    void admissionLooksBeyondTheBootstrapServersOnlyForAnUnlistedVoter() {
        assertThat(peers.whereToAsk(UNLISTED)).containsExactly(SEED, DERIVED);

        peers.onQuestion(2, "n2:1");
        peers.onQuestion(3, "n3:1");
        assertThat(peers.whereToAsk(SECOND)).containsExactly(SEED);
        assertThat(peers.whereToAsk(UNLISTED)).containsExactly(SEED, HostPort.parse("n3:1"));
    }

    @Test
    void theServerThatAnsweredForAVoterIsAskedAloneUntilItFails() {
        peers.onAsked(3, DERIVED, true);
        peers.onAsked(3, SEED, false);
        assertThat(peers.whereToAsk(UNLISTED)).containsExactly(DERIVED);

        peers.onAsked(3, DERIVED, false);
        assertThat(peers.whereToAsk(UNLISTED)).containsExactly(SEED, DERIVED);
    }

    @Test
    void anotherClusterIsIgnoredAndAskedLessAndLess() {
        nodes.put("seed:1", voter(2).setClusterId("theirs").putVoterListeners(3, "n3:1"));
        IntStream.range(0, 40).forEach(round -> peers.search());

        assertThat(peers.endpoints()).containsOnlyKeys(1);
        assertThat(asked).hasSize(7);
    }
}
