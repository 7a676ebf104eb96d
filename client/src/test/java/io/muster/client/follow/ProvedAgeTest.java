package io.muster.client.follow;

import static org.assertj.core.api.Assertions.assertThat;

import java.time.Duration;
import org.junit.jupiter.api.Test;

class ProvedAgeTest {
    private final ProvedAge age = new ProvedAge();

    @Test
    void nothingIsKnownBeforeTheFirstAnswer() {
        assertThat(age.at(5, 100)).isEqualTo(ProvedAge.UNKNOWN);
    }

    @Test
    void routesAreAsOldAsTheQuestionWhoseOffsetTheyHaveReached() {
        age.proved(1_000, 7, 0);
        assertThat(age.at(1_500, 6)).isEqualTo(ProvedAge.UNKNOWN);
        assertThat(age.at(1_600, 7)).isEqualTo(Duration.ofNanos(600));
        assertThat(age.at(9_000, 8)).isEqualTo(Duration.ofNanos(8_000));
    }

    @Test
    void aFeedThatIsAlwaysBehindProvesWhatItHasReached() {
        age.proved(1_000, 10, 0);
        age.proved(2_000, 20, 0);
        age.proved(3_000, 30, 0);
        assertThat(age.behind(3_000, 9)).isEqualTo(Duration.ofNanos(2_000));
        assertThat(age.at(3_000, 15)).isEqualTo(Duration.ofNanos(2_000));
        assertThat(age.behind(3_000, 15)).isZero();
        age.proved(4_000, 40, 0);
        assertThat(age.at(5_000, 40)).isEqualTo(Duration.ofNanos(1_000));
    }

    @Test
    void anOlderConfirmationAddsToTheAgeButNotToTheLagOfTheFeed() {
        age.proved(1_000, 7, 400);
        assertThat(age.behind(1_100, 6)).isEqualTo(Duration.ofNanos(100));
        assertThat(age.at(1_100, 7)).isEqualTo(Duration.ofNanos(500));
    }

    @Test
    void aStallIsNoticedAlthoughNobodyReadsTheAge() {
        age.proved(1_000, 7, 0);
        assertThat(age.behind(1_000, 7)).isZero();
        age.proved(2_000, 8, 0);
        assertThat(age.behind(5_000, 7)).isEqualTo(Duration.ofNanos(3_000));
    }
}
