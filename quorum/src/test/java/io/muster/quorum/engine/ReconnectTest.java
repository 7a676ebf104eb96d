package io.muster.quorum.engine;

import static io.muster.quorum.engine.QuorumHarness.PATIENCE;
import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import io.muster.log.v1.Record;
import io.muster.metadata.log.AppendOutcome;
import io.muster.net.HostPort;
import io.muster.quorum.engine.QuorumHarness.Node;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.OptionalLong;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Voters reconnect in bounded time, in every Raft role. */
class ReconnectTest {
    @TempDir
    Path dir;

    /** With gRPC's own backoff, the eighth attempt comes after 40 s. */
    @Test
    @Tag("quorum-7")
    void aCandidateDoesNotBackOffFromAVoterThatIsDown() throws Exception {
        try (var quorum = new QuorumHarness(dir, 2, settings -> settings)) {
            Relay down = quorum.relayTo(2);
            quorum.start(1);

            await().atMost(PATIENCE).until(() -> down.accepted() >= 8);
        }
    }

    /** Ratis sends 4 MB at once, and no heartbeat while it waits to send more. */
    @Test
    @Tag("quorum-7")
    void aFollowerCatchesUpOverALinkOnWhichOneAppendTakesSeconds() throws Exception {
        try (var quorum = new QuorumHarness(dir, 3, settings -> settings.withElectionTimeoutMs(500, 1000))) {
            Relay slow = quorum.relayTo(3);
            quorum.start(1);
            quorum.start(2);
            await().pollInSameThread().until(() -> appendUpTo(quorum.awaitLeader(), 1, QuorumHarness.filler(0)));
            for (int i = 0; i < 5; i++) {
                var large = QuorumHarness.request("large-" + i, "x".repeat(1_000_000));
                long next = i + 2;
                await().pollInSameThread().until(() -> appendUpTo(quorum.awaitLeader(), next, large));
            }
            slow.limit(700_000);

            Node follower = quorum.start(3);

            await().atMost(Duration.ofSeconds(90))
                    .until(() -> follower.log.image().nextOffset() == 6);
        }
    }

    /** The leader needs both running voters, so it may step down on a busy machine. */
    private static boolean appendUpTo(Node leader, long nextOffset, Record record) throws Exception {
        return leader.log.image().nextOffset() >= nextOffset
                || QuorumHarness.outcome(QuorumHarness.append(leader, nextOffset - 1, record))
                        == AppendOutcome.COMMITTED;
    }

    /** Heartbeats have a connection of their own and acknowledge no entry, so they succeed throughout. */
    @ParameterizedTest(name = "the follower has received the entry: {0}")
    @Tag("quorum-7")
    @ValueSource(booleans = {false, true})
    void anEntryIsCommittedAlthoughItsConnectionStalls(boolean isDelivered) throws Exception {
        try (var quorum = new QuorumHarness(dir, 2, QuorumHarness.PATIENT)) {
            List<Relay> relays = List.of(quorum.relayTo(1), quorum.relayTo(2));
            Node leader = quorum.startAndElect();
            QuorumHarness.appendMany(leader, 5);
            Relay toFollower = relays.get(leader.storage.identity().nodeId() % 2);
            toFollower.stallAt("the last entry", isDelivered);

            var append = QuorumHarness.append(leader, QuorumHarness.request("last", "the last entry"));

            assertThat(QuorumHarness.outcome(append)).isEqualTo(AppendOutcome.COMMITTED);
            assertThat(toFollower.hasStalled()).isTrue();
        }
    }

    @Test
    @Tag("quorum-7")
    void aLostAcknowledgementIsRepeatedOnAnIdleLog() throws Exception {
        try (var quorum = new QuorumHarness(dir, 3, QuorumHarness.PATIENT)) {
            List<Relay> relays = List.of(quorum.relayTo(1), quorum.relayTo(2), quorum.relayTo(3));
            Node leader = quorum.startAndElect();
            QuorumHarness.appendMany(leader, 5);
            quorum.awaitOffset(5);
            int follower = leader.storage.identity().nodeId() % 3 + 1;
            relays.get(follower - 1).stallAt("the last entry", true);

            QuorumHarness.outcome(QuorumHarness.append(leader, QuorumHarness.request("last", "the last entry")));

            await().atMost(PATIENCE)
                    .untilAsserted(() -> assertThat(leader.log.acknowledgedBy(Integer.toString(follower)))
                            .contains(leader.log.reached()));
            assertThat(relays.get(follower - 1).hasStalled()).isTrue();
        }
    }

    /** The next heartbeat is due only after the test has timed out. */
    @Test
    @Tag("quorum-7")
    void anIdleLeaderReconnectsWithoutWaitingForAHeartbeat() throws Exception {
        try (var quorum = new QuorumHarness(dir, 1, settings -> settings.withElectionTimeoutMs(100_000, 200_000))) {
            Node leader = quorum.startAndElect();
            Node follower = quorum.startNewcomer(2);
            var added = leader.log
                    .changeVoters(leader.log.seats(), List.of(leader.log.seats().get(0), quorum.seat(2)))
                    .toCompletableFuture();
            // Without heartbeats, only the reply to an entry shows what the new voter has applied.
            await().atMost(PATIENCE).until(() -> {
                QuorumHarness.outcome(QuorumHarness.append(
                        leader, QuorumHarness.request("r" + leader.log.image().nextOffset(), "an entry")));
                return added.isDone();
            });
            added.get();
            await("an idle leader")
                    .until(() -> System.nanoTime() - follower.log.lastHeardNs(1).orElseThrow() > 300_000_000);
            OptionalLong before = follower.log.lastHeardNs(1);

            leader.log.relocate(
                    follower.log.raftId(), HostPort.parse(quorum.seat(2).endpoint()));

            await().atMost(PATIENCE).until(() -> !follower.log.lastHeardNs(1).equals(before));
        }
    }

    /** The leader loses its only follower and appends an entry, so that no other voter can win the next election. */
    @Test
    @Tag("quorum-7")
    void aLeaderThatLostItsMajorityIsElectedAgainBeforeASecondElectionTimeout() throws Exception {
        try (var quorum = new QuorumHarness(dir, 2, settings -> settings.withElectionTimeoutMs(2_000, 3_000))) {
            Node leader = quorum.startAndElect();
            int follower = leader.storage.identity().nodeId() % 2 + 1;
            try (var ratisTimers = new ElectionTimers()) {
                quorum.stop(follower);
                var unused = QuorumHarness.append(leader, QuorumHarness.filler(0));
                await().atMost(PATIENCE).until(quorum::hasNoLeader);
                quorum.start(follower);

                assertThat(quorum.awaitLeader()).isSameAs(leader);
                assertThat(ratisTimers.eventsOf(leader)).noneMatch(event -> event.contains("Skipping leader election"));
            }
        }
    }

    /**
     * A probe fails after more than 3 s and a vote request comes after 4 s, so neither opens the connection. This needs idle
     * processors: a leader whose own checks are late does not blame its connections.
     */
    @Test
    @Tag("quorum-1")
    void aLeaderThatStepsDownReplacesItsSilentConnections() throws Exception {
        try (var quorum = new QuorumHarness(dir, 2, settings -> settings.withElectionTimeoutMs(4_000, 4_100))) {
            List<Relay> relays = List.of(quorum.relayTo(1), quorum.relayTo(2));
            Node leader = quorum.startAndElect();
            QuorumHarness.appendMany(leader, 5);
            Relay toFollower = relays.get(leader.storage.identity().nodeId() % 2);
            // Ratis checks its majority at multiples of the timeout after the last commit. Cut between two checks,
            // or the leader may step down only when the ordinary replacement after two timeouts is due.
            await().during(Duration.ofSeconds(2)).until(() -> !quorum.hasNoLeader());
            int accepted = toFollower.accepted();

            relays.forEach(Relay::cut);
            await().atMost(PATIENCE).until(quorum::hasNoLeader);

            await().atMost(Duration.ofSeconds(3)).until(() -> toFollower.accepted() > accepted);
        }
    }

    @Test
    @Tag("quorum-7")
    void votersElectALeaderAfterANetworkCut() throws Exception {
        try (var quorum = new QuorumHarness(dir, 3, QuorumHarness.PATIENT)) {
            List<Relay> relays = List.of(quorum.relayTo(1), quorum.relayTo(2), quorum.relayTo(3));
            QuorumHarness.appendMany(quorum.startAndElect(), 5);
            relays.forEach(Relay::cut);
            // Longer than the deadline of the requests that were in progress at the cut.
            await().during(Duration.ofSeconds(4)).atMost(PATIENCE).until(quorum::hasNoLeader);

            relays.forEach(Relay::repair);

            await().atMost(PATIENCE).until(() -> !quorum.hasNoLeader());
        }
    }

    @Test
    @Tag("quorum-7")
    void aLeaderReachesAFollowerAfterANetworkCut() throws Exception {
        try (var quorum = new QuorumHarness(dir, 3, QuorumHarness.PATIENT)) {
            List<Relay> relays = List.of(quorum.relayTo(1), quorum.relayTo(2), quorum.relayTo(3));
            Node leader = quorum.startAndElect();
            QuorumHarness.appendMany(leader, 5);
            quorum.awaitOffset(5);
            long epoch = leader.log.leadership().epoch();
            int follower = leader.storage.identity().nodeId() % 3 + 1;
            relays.get(follower - 1).cut();
            QuorumHarness.appendMany(leader, 5);

            relays.get(follower - 1).repair();

            await().atMost(PATIENCE)
                    .until(() -> quorum.node(follower).log.image().nextOffset() == 10);
            assertThat(leader.log.leadership().epoch()).isEqualTo(epoch);
        }
    }

    @Test
    @Tag("quorum-7")
    void votersLeaveConnectionsThatLeadToTheWrongVoter() throws Exception {
        try (var quorum = new QuorumHarness(dir, 2, settings -> settings)) {
            Relay one = quorum.relayTo(1);
            Relay two = quorum.relayTo(2);
            one.forwardLike(two);
            two.forwardLike(one);
            quorum.startAll();
            await().during(Duration.ofSeconds(2)).until(quorum::hasNoLeader);

            one.forwardLike(one);
            two.forwardLike(two);

            await().atMost(PATIENCE).until(() -> !quorum.hasNoLeader());
        }
    }
}
