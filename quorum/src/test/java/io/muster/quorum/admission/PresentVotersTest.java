package io.muster.quorum.admission;

import static org.assertj.core.api.Assertions.assertThat;

import io.muster.metadata.image.Generation;
import io.muster.metadata.log.VoterSeat;
import io.muster.quorum.NewestVoters;
import java.util.List;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.Test;

class PresentVotersTest {
    private long nowMs;
    private int questions;
    private long ownSince;
    private String voter = "4-aa";
    private final PresentVoters voters =
            new PresentVoters(this::answer, () -> ownSince, () -> TimeUnit.MILLISECONDS.toNanos(nowMs));

    private List<PeerLog> answer() {
        questions++;
        List<VoterSeat> seats = List.of(new VoterSeat(voter, 4, "host:9093"));
        return List.of(TestPeers.running(1, "cluster", seats, questions));
    }

    @Test
    void aStrangerCausesFewQuestions() {
        for (; nowMs < 1_000; nowMs++) {
            assertThat(voters.include("7-" + nowMs)).isFalse();
        }
        assertThat(questions).isEqualTo(4);
    }

    @Test
    void aVoterThatWasJustAddedIsAskedForAgain() {
        assertThat(voters.include("4-bb")).isFalse();
        voter = "4-bb";
        nowMs += 300;
        assertThat(voters.include("4-bb")).isTrue();
    }

    @Test
    void aVoterThatAChangeInProgressAddsCountsUntilALaterChangeIsCommitted() {
        ownSince = 20;
        voters.note(reply(20, 20, "1"));
        assertThat(voters.include("5-cc")).isFalse();

        voters.note(reply(20, 25, "5-cc"));
        voters.note(reply(20, 20, "1")); // has not received the change
        voters.note(reply(20, 28, "7-ee")); // has another change, which is never committed
        voters.note(reply(10, 15, "6-dd"));

        assertThat(voters.include("5-cc")).isTrue();
        assertThat(voters.include("6-dd")).as("of an earlier change").isFalse();
        voters.note(reply(30, 30, "1"));
        assertThat(voters.include("5-cc")).isFalse();
    }

    @Test
    void aServerThatRestartedDuringAChangeKnowsNoCommittedVotersAndStillConfirmsTheNewOne() {
        ownSince = 20;

        voters.note(reply(-1, 25, "5-cc"));

        assertThat(voters.include("5-cc")).isTrue();
    }

    private static PeerLog reply(long committedSince, long newestSince, String newest) {
        List<VoterSeat> seats = committedSince < 0 ? List.of() : List.of(new VoterSeat("1", 1, "host:9093"));
        return TestPeers.running(
                1,
                "cluster",
                Generation.FIRST,
                seats,
                committedSince,
                new NewestVoters(newestSince, List.of("1", newest)));
    }

    @Test
    void theOwnLogCountsOnceItIsNewer() {
        assertThat(voters.include("4-aa")).isTrue();
        ownSince = 9;
        assertThat(voters.include("4-aa")).isFalse();
    }
}
