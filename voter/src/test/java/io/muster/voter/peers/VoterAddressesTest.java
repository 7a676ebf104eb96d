package io.muster.voter.peers;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import io.muster.metadata.log.VoterSeat;
import io.muster.net.HostPort;
import java.time.Duration;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.atomic.AtomicInteger;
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
    void aReportStartsChecksThatRunOneAtATimeUntilTheVoterIsFollowed() {
        var checks = new AtomicInteger();
        var reachable = new CompletableFuture<Boolean>();
        var seats = new CopyOnWriteArrayList<>(List.of(new VoterSeat("2", 2, "old:1")));
        try (var started = new VoterAddresses(
                () -> seats,
                endpoint -> checks.incrementAndGet() > 1 || reachable.join(),
                (raftId, endpoint) -> seats.set(0, new VoterSeat(raftId, 2, endpoint.toString())))) {
            started.start();
            started.report(new HostPort("a", 2), Optional.of(new VoterSeat("2", 2, "new:1")));
            await().until(() -> checks.get() == 1);
            started.report(new HostPort("a", 2), Optional.of(new VoterSeat("2", 2, "new:1")));
            await().during(Duration.ofMillis(1_100)).until(() -> checks.get() == 1);

            reachable.complete(false);

            await().until(() -> seats.get(0).endpoint().equals("new:1"));
        }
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
