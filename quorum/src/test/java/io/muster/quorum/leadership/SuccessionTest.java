package io.muster.quorum.leadership;

import static org.assertj.core.api.Assertions.assertThat;

import io.muster.quorum.VoterPosition;
import io.muster.quorum.leadership.PollReply.Reach;
import java.util.List;
import org.junit.jupiter.api.Test;

/** Which follower of a lost leader becomes a candidate, and when. Times are in nanoseconds. */
class SuccessionTest {
    private static final long TURN = 100;
    private static final VoterPosition OWN = new VoterPosition(3, 3, 50);
    private static final VoterPosition LONGER = new VoterPosition(3, 3, 51);
    private static final VoterPosition SHORTER = new VoterPosition(3, 3, 49);

    private static PollReply replied(int id, VoterPosition at) {
        return new PollReply(id, Reach.REPLIED, at, false);
    }

    @Test
    void lowestIdAmongEqualsIsFirstAndTheNextWaitsForItsTurn() {
        assertThat(new Succession(2, 2).waitNs(OWN, List.of(replied(3, OWN)), TURN, 1000))
                .isZero();
        var third = new Succession(3, 2);
        assertThat(third.waitNs(OWN, List.of(replied(2, OWN)), TURN, 1000)).isEqualTo(TURN);
        assertThat(third.waitNs(OWN, List.of(replied(2, OWN)), TURN, 1000 + TURN))
                .as("voter 2 did not use its turn")
                .isZero();
    }

    @Test
    void longestLogIsFirst() {
        List<PollReply> others = List.of(replied(2, SHORTER), replied(3, SHORTER), replied(4, OWN));
        assertThat(new Succession(5, 3).waitNs(LONGER, others, TURN, 0)).isZero();
    }

    @Test
    void voterThatCannotWinDoesNotStand() {
        var second = new Succession(2, 2);
        for (long now = 0; now < 100 * TURN; now += TURN) {
            assertThat(second.waitNs(OWN, List.of(replied(3, LONGER)), TURN, now))
                    .isEqualTo(TURN);
        }
    }

    @Test
    void voterWithALongerLogTakesItsTurnFirstIfOthersAreEnoughForAMajority() {
        List<PollReply> others = List.of(replied(3, OWN), replied(4, OWN), replied(5, LONGER));
        assertThat(new Succession(2, 3).waitNs(OWN, others, TURN, 0)).isEqualTo(TURN);
    }

    @Test
    void voterThatIsDownTakesNoTurnAndASilentOneDoes() {
        List<PollReply> more = List.of(replied(4, OWN), replied(5, OWN));
        var third = new Succession(3, 3);
        assertThat(third.waitNs(OWN, with(PollReply.none(2, Reach.DOWN), more), TURN, 0))
                .isZero();
        assertThat(new Succession(3, 3).waitNs(OWN, with(PollReply.none(2, Reach.SILENT), more), TURN, 0))
                .isEqualTo(TURN);
    }

    @Test
    void candidateThatIsAlreadyThereIsNotDisturbed() {
        var inNextTerm = new VoterPosition(4, 3, 50);
        assertThat(new Succession(2, 2).waitNs(OWN, List.of(replied(3, inNextTerm)), TURN, 0))
                .isEqualTo(TURN);
    }

    private static List<PollReply> with(PollReply first, List<PollReply> more) {
        return java.util.stream.Stream.concat(java.util.stream.Stream.of(first), more.stream())
                .toList();
    }

    @Test
    void turnsCountFromTheFirstPollWithAMajority() {
        var third = new Succession(3, 2);
        assertThat(third.waitNs(OWN, List.of(PollReply.none(2, Reach.SILENT)), TURN, 0))
                .isEqualTo(TURN);

        assertThat(third.waitNs(OWN, List.of(replied(2, OWN)), TURN, TURN))
                .as("voter 2 takes its turn now")
                .isEqualTo(TURN);
    }
}
