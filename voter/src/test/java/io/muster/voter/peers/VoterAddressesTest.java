package io.muster.voter.peers;

import static org.assertj.core.api.Assertions.assertThat;

import io.muster.metadata.log.VoterSeat;
import io.muster.net.HostPort;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import org.junit.jupiter.api.Test;

class VoterAddressesTest {
    private final Map<String, String> moves = new HashMap<>();
    private final VoterAddresses addresses = new VoterAddresses(
            () -> List.of(new VoterSeat("2-abc", 2, "old:1")),
            endpoint -> !endpoint.host().equals("closed"),
            (raftId, endpoint) -> moves.put(raftId, endpoint.toString()));

    private void report(String server, String raftId, int node, String endpoint) {
        addresses.report(new HostPort(server, 2), Optional.of(new VoterSeat(raftId, node, endpoint)));
        addresses.check();
    }

    @Test
    void anAddressIsUsedOnlyIfItAcceptsConnections() {
        report("a", "2-abc", 2, "closed:1");
        assertThat(moves).isEmpty();

        report("a", "2-abc", 2, "new:1");
        assertThat(moves).isEqualTo(Map.of("2-abc", "new:1"));
    }

    @Test
    void anotherDiskOrNodeDoesNotMoveAVoter() {
        report("a", "2-def", 2, "new:1");
        report("b", "2-abc", 3, "new:1");

        assertThat(moves).isEmpty();
    }

    @Test
    void aCopyIsNotFollowedWhileTheOriginalAnswers() {
        report("a", "2-abc", 2, "old:1");
        report("b", "2-abc", 2, "new:1");

        assertThat(moves).isEmpty();
    }
}
