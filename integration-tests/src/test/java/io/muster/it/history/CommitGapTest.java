package io.muster.it.history;

import static org.assertj.core.api.Assertions.assertThat;

import java.time.Duration;
import java.util.List;
import java.util.Set;
import org.junit.jupiter.api.Test;

/** Three voters commit at second 10, and next at second 30. */
class CommitGapTest {
    private static long at(long second) {
        return Duration.ofSeconds(second).toNanos();
    }

    private static FaultPeriod down(int from, int to, Integer... nodes) {
        return new FaultPeriod("down", at(from), at(to), Set.of(nodes), Set.of());
    }

    private static FaultPeriod cut(int from, int to, int one, int other) {
        return new FaultPeriod("cut", at(from), at(to), Set.of(), Set.of(Set.of(one, other)));
    }

    private static VoterPeriod voters(int from, int to, Integer... ids) {
        return new VoterPeriod(at(from), at(to), Set.of(ids));
    }

    private static List<CommitGap> tooLong(FaultPeriod... faults) {
        return tooLong(List.of(voters(0, 40, 1, 2, 3)), faults);
    }

    private static List<CommitGap> tooLong(List<VoterPeriod> voters, FaultPeriod... faults) {
        return CommitGap.find(List.of(at(30), at(9), at(10), at(35)), List.of(faults), voters).stream()
                .filter(CommitGap::isTooLong)
                .toList();
    }

    @Test
    void faultsOfAMinorityOrOfBrokersExcuseNothing() {
        assertThat(tooLong(down(0, 40, 1, 4, 5), cut(0, 40, 1, 2), cut(0, 40, 3, 4)))
                .containsExactly(new CommitGap(at(10), at(30), Set.of(2, 3)));
    }

    @Test
    void aVoterChangeExcusesNothingWhileBothMajoritiesAreHealthy() {
        assertThat(tooLong(List.of(voters(0, 28, 1, 2, 3), voters(12, 40, 2, 3, 4)), down(0, 40, 2)))
                .containsExactly(new CommitGap(at(10), at(30), Set.of(1, 3, 4)));
    }

    @Test
    void aVoterChangeNeedsBothMajoritiesUntilItIsComplete() {
        List<VoterPeriod> replacement = List.of(voters(0, 22, 1, 2, 3), voters(12, 40, 2, 3, 4));
        assertThat(tooLong(replacement, down(0, 40, 3, 4))).isEmpty();
        assertThat(tooLong(replacement, down(0, 40, 1, 2)))
                .containsExactly(new CommitGap(at(22), at(30), Set.of(3, 4)));
    }

    @Test
    void halfOfTheVotersIsNoMajority() {
        assertThat(tooLong(List.of(voters(0, 40, 1, 2, 3, 4)), down(0, 40, 1, 2)))
                .isEmpty();
    }

    @Test
    void aMajorityThatIsBackMustCommitInTime() {
        assertThat(tooLong(down(10, 25, 1, 2, 3))).isEmpty();
        assertThat(tooLong(down(10, 40, 1), down(10, 24, 2)))
                .containsExactly(new CommitGap(at(24), at(30), Set.of(2, 3)));
    }

    @Test
    void aLaterFaultDoesNotExcuseTheTimeBeforeIt() {
        assertThat(tooLong(down(17, 30, 2), down(0, 40, 3)))
                .containsExactly(new CommitGap(at(10), at(17), Set.of(1, 2)));
    }

    @Test
    void healthyVotersThatAreNotConnectedAreNoMajority() {
        assertThat(tooLong(down(10, 28, 1), cut(11, 29, 2, 3))).isEmpty();
    }

    @Test
    void aFaultInsideALongerOneDoesNotEndIt() {
        assertThat(tooLong(down(10, 28, 1, 2), down(12, 14, 1, 2))).isEmpty();
    }

    @Test
    void theSameMajorityMustBeHealthyThroughout() {
        assertThat(tooLong(down(10, 15, 1), down(15, 20, 2), down(20, 25, 3), down(25, 30, 1)))
                .isEmpty();
    }
}
