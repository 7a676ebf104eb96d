package io.muster.agent.core.readyset;

import static org.assertj.core.api.Assertions.assertThat;

import io.muster.agent.Follower;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** What a leader with a lag time of two seconds reports about a follower outside the ready set. */
class FollowerProgressTest {
    private static final long SECOND = 1_000_000_000;
    private static final Follower FOLLOWER = new Follower(2, 7, 40, 41);

    private final FollowerProgress progress = new FollowerProgress(2 * SECOND, 1000, 0);

    @Test
    void aReturnedFollowerIsNotSilentWhileItMayBeOpeningItsData() {
        progress.brokerIs(7, 0);
        assertThat(progress.isSilent(false, 1000, 3 * SECOND)).isTrue();
        progress.brokerIs(8, 4 * SECOND);
        progress.reported(FOLLOWER, 5, 1000, 1000, 5 * SECOND);
        assertThat(progress.isSilent(false, 1000, 60 * SECOND))
                .as("after a delayed report of the earlier process")
                .isFalse();
        assertThat(progress.isSilent(false, 1000, 305 * SECOND)).isTrue();
        progress.reported(new Follower(2, 8, 40, 42), 5, 1000, 1000, 61 * SECOND);
        assertThat(progress.isSilent(false, 1000, 64 * SECOND)).isTrue();
    }

    @Test
    void aStallCountsFromTheUnfenceOrTheLastAdvance() {
        assertThat(progress.sample(true, 1000, 50 * SECOND).getStalledSeconds()).isZero();
        progress.brokerIs(7, 50 * SECOND);
        assertThat(progress.sample(true, 1000, 60 * SECOND).getStalledSeconds()).isEqualTo(10);
        progress.reported(FOLLOWER, 5, 1000, 1000, 61 * SECOND);
        progress.reported(FOLLOWER, 5, 1000, 1000, 63 * SECOND);
        assertThat(progress.sample(true, 1000, 64 * SECOND).getStalledSeconds()).isEqualTo(3);
    }

    @ParameterizedTest
    @CsvSource({"9, false, true", "11, false, false", "9, true, false"})
    void aFormerMemberKeepsLaggingIfItCopiesSlowerThanTheLeaderWrites(
            long speed, boolean isAdding, boolean keepsLagging) {
        progress.brokerIs(7, 0);
        for (int second = 0; second < 100; second++) {
            long end = 1000 + 10L * second;
            progress.reported(FOLLOWER, speed * second, end, end, second * SECOND);
            assertThat(progress.sample(isAdding, end, second * SECOND).getKeepsLagging())
                    .isEqualTo(keepsLagging && second >= 30);
        }
    }

    @Test
    void theThirdRelapseIsReportedUntilTheBrokerRestarts() {
        progress.brokerIs(7, 0);
        for (int relapses = 0; relapses <= 3; relapses++) {
            long end = 1000L + relapses;
            long nowNs = relapses * 3 * SECOND;
            progress.reported(FOLLOWER, end, end, end, nowNs);
            assertThat(progress.sample(false, end, nowNs).getKeepsLagging()).isEqualTo(relapses == 3);
            progress.appended(end, end + 1, nowNs);
        }
        progress.brokerIs(8, 10 * SECOND);
        assertThat(progress.sample(false, 1004, 10 * SECOND).getKeepsLagging()).isFalse();
    }
}
