package io.muster.voter;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.Set;
import org.junit.jupiter.api.Test;

class ExitingVoterTest {
    private static final Set<Integer> THREE = Set.of(1, 2, 3);
    private static final long LATER_NS = 2_000_000_000L;

    private final ExitingVoter voter = new ExitingVoter(1);

    @Test
    void onlyVotersThatAnswerAndStayReplaceIt() {
        voter.answered(2, 0);
        assertThat(voter.sustainsQuorum(THREE, Set.of(1), true, 0)).isTrue();

        voter.answered(3, 0);
        assertThat(voter.sustainsQuorum(THREE, Set.of(1), true, 0)).isFalse();
        assertThat(voter.sustainsQuorum(THREE, Set.of(1, 3), true, 0)).isTrue();
        assertThat(voter.sustainsQuorum(THREE, Set.of(1), true, LATER_NS)).isTrue();
    }

    @Test
    void itStaysThroughAnElectionButNotWithoutAQuorum() {
        voter.answered(2, 0);

        assertThat(voter.sustainsQuorum(THREE, Set.of(1, 2), false, 0)).isTrue();
        assertThat(voter.sustainsQuorum(THREE, Set.of(1, 2), false, LATER_NS)).isFalse();
    }

    @Test
    void itDoesNotRelyOnTheAnswerOfALeaderThatIsGone() {
        voter.answered(2, 0);
        voter.answered(3, 0);

        voter.sawNoLeader(1);
        assertThat(voter.sustainsQuorum(THREE, Set.of(1), false, 1)).isTrue();
        voter.answered(2, 2);
        assertThat(voter.sustainsQuorum(THREE, Set.of(1), true, 3)).isTrue();

        voter.answered(3, 4);
        assertThat(voter.sustainsQuorum(THREE, Set.of(1), true, 5)).isFalse();
    }

    @Test
    void aSoleVoterIsNeededAndARemovedOneIsNot() {
        assertThat(voter.sustainsQuorum(Set.of(1), Set.of(1), true, 0)).isTrue();
        assertThat(voter.sustainsQuorum(Set.of(2, 3), Set.of(), true, 0)).isFalse();
    }
}
