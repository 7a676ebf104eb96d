package io.muster.quorum.leadership;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class PreVoteTieBreakTest {
    private static final long LIFETIME = 100;
    private static final long TERM = 7;

    private final PreVoteTieBreak one = new PreVoteTieBreak(1, LIFETIME);
    private final PreVoteTieBreak two = new PreVoteTieBreak(2, LIFETIME);

    /** A voter's first digit delivers its request, and its second digit delivers the reply. */
    @ParameterizedTest
    @CsvSource({"1122, 1", "1212, 1", "1221, 1", "2112, 1", "2121, 1", "2211, 2"})
    void exactlyOneVoterWinsInEveryOrderOfMessages(String order, int winner) {
        List<PreVoteTieBreak> voters = List.of(one, two);
        Map<Integer, Boolean> replies = new HashMap<>();
        List<Integer> winners = new ArrayList<>();

        order.chars().map(Character::getNumericValue).forEach(voter -> {
            int peer = 3 - voter;
            if (!replies.containsKey(voter)) {
                replies.put(voter, voters.get(peer - 1).grants(voter, TERM, true, 0));
            } else if (replies.get(voter) && voters.get(voter - 1).counts(peer, TERM, 0)) {
                winners.add(voter);
            }
        });

        assertThat(winners).containsExactly(winner);
    }

    @Test
    void aWinnerThatKeepsAskingDoesNotBlockTheOtherVoter() {
        assertThat(one.counts(2, TERM, 0)).isTrue();
        assertThat(one.counts(2, TERM, LIFETIME - 1)).isTrue();

        assertThat(one.grants(2, TERM, true, LIFETIME - 1)).isFalse();
        assertThat(one.grants(2, TERM, true, LIFETIME)).isTrue();
    }

    @Test
    void aDecisionEndsWithItsTerm() {
        assertThat(one.counts(2, TERM, 0)).isTrue();

        assertThat(one.grants(2, TERM + 1, true, 1)).isTrue();
    }

    @Test
    void onlyARecentGrantToTheSamePeerIsRepeated() {
        assertThat(two.grants(1, TERM, false, 0)).isFalse();
        assertThat(two.grants(1, TERM, true, 1)).isTrue();

        assertThat(two.grants(3, TERM, false, 2)).isFalse();
        assertThat(two.grants(1, TERM, false, LIFETIME)).isTrue();
        assertThat(two.grants(1, TERM, false, LIFETIME + 1)).isFalse();
    }
}
