package io.muster.quorum.admission;

import static org.assertj.core.api.Assertions.assertThat;

import io.muster.config.Voter;
import io.muster.net.HostPort;
import io.muster.quorum.VoterPosition;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;

class BlankVoteGuardTest {
    private static final List<Voter> VOTERS = List.of(
            new Voter(1, new HostPort("a", 1)), new Voter(2, new HostPort("b", 2)), new Voter(3, new HostPort("c", 3)));
    private static final PeerLog SELF = fresh(1);

    private static PeerLog fresh(int node) {
        return new PeerLog(node, "c", "d" + node, true, Map.of(), true, Optional.empty());
    }

    private static PeerLog holder(int node, Optional<VoterClaim> seen) {
        return new PeerLog(node, "c", "d" + node, false, Map.of(), true, seen);
    }

    private static VoterClaim claim(String directory, long start) {
        return new VoterClaim(1, "c", directory, start, "run-" + start, VoterPosition.NONE);
    }

    private static PeerLog ofOldVersion(int node, boolean blank, Map<Integer, String> known) {
        return new PeerLog(node, "c", "d" + node, blank, known);
    }

    @Test
    void firstStartIsAdmittedOnceMoreThanHalfOfTheOthersNeverSawIt() {
        assertThat(BlankVoteGuard.judge(SELF, VOTERS, List.of(fresh(2), fresh(3))))
                .isEqualTo(new Verdict.Admit(Map.of(2, "d2", 3, "d3")));
        assertThat(BlankVoteGuard.judge(SELF, VOTERS.subList(0, 1), List.of())).isEqualTo(new Verdict.Admit(Map.of()));
    }

    @Test
    void oneOfTwoOthersIsNotEnough() {
        assertThat(BlankVoteGuard.judge(SELF, VOTERS, List.of(fresh(2))))
                .isInstanceOfSatisfying(
                        Verdict.Wait.class, wait -> assertThat(wait.sentence()).contains("waiting for 3@c:3"));
    }

    /** Two sets of so many of the others share a voter: what one was shown, the other set knows. */
    @Test
    void anyTwoSetsThatAreAskedShareAVoter() {
        for (int count = 2; count <= 9; count++) {
            List<Voter> voters = IntStream.rangeClosed(1, count)
                    .mapToObj(id -> new Voter(id, new HostPort("h", id)))
                    .toList();
            assertThat(2 * BlankVoteGuard.others(voters)).isGreaterThan(count - 1);
            assertThat(BlankVoteGuard.others(voters)).isLessThanOrEqualTo(count - 1);
        }
    }

    @Test
    void voterThatNeverTookPartIsAdmittedHoweverLateItComes() {
        assertThat(BlankVoteGuard.judge(
                        SELF, VOTERS, List.of(holder(2, Optional.empty()), holder(3, Optional.empty()))))
                .isInstanceOf(Verdict.Admit.class);
    }

    /** Its directory was noted at an admission, and formatted anew before it ever took part. */
    @Test
    void voterThatWasFormattedTwiceBeforeItTookPartIsAdmitted() {
        PeerLog two = new PeerLog(2, "c", "d2", false, Map.of(1, "the first one"), true, Optional.empty());
        assertThat(BlankVoteGuard.judge(SELF, VOTERS, List.of(two, fresh(3)))).isInstanceOf(Verdict.Admit.class);
    }

    @Test
    void wipedVoterIsRefusedByAnyOtherThatSawItTakePart() {
        assertThat(BlankVoteGuard.judge(SELF, VOTERS, List.of(holder(2, Optional.of(claim("lost", 4))), fresh(3))))
                .isInstanceOfSatisfying(
                        Verdict.Refuse.class,
                        refuse -> assertThat(refuse.sentence())
                                .contains("participated with directory lost", "Restore the directory of voter 1"));
    }

    /** The hole of old: the directory id survived (or was put back as it was just after its format) and the log is gone. */
    @Test
    void voterWhoseLogIsGoneWhileItsDirectoryIdSurvivedIsRefused() {
        assertThat(BlankVoteGuard.judge(SELF, VOTERS, List.of(holder(2, Optional.of(claim("d1", 4))), fresh(3))))
                .isInstanceOfSatisfying(
                        Verdict.Refuse.class,
                        refuse -> assertThat(refuse.sentence())
                                .contains(
                                        "participated with the same directory, up to start 4",
                                        "Restore the directory of voter 1"));
        assertThat(BlankVoteGuard.judge(SELF, VOTERS, List.of(ofOldVersion(2, false, Map.of(1, "d1", 3, "d3")))))
                .as("a voter of an older version noted the directory, and not whether it took part")
                .isInstanceOf(Verdict.Refuse.class);
    }

    @Test
    void voterThatCrashedWhileItToldTheOthersMayTellThemAgain() {
        List<PeerLog> answers =
                List.of(fresh(2), new PeerLog(3, "c", "d3", true, Map.of(), true, Optional.of(claim("d1", 1))));
        assertThat(BlankVoteGuard.judge(SELF, Optional.of(claim("d1", 2)), VOTERS, answers))
                .isInstanceOf(Verdict.Admit.class);
        VoterClaim further = claim("d1", 1).withReached(new VoterPosition(1, 1, 7));
        assertThat(BlankVoteGuard.judge(
                        SELF,
                        Optional.of(claim("d1", 2)),
                        VOTERS,
                        List.of(holder(2, Optional.empty()), holder(3, Optional.of(further)))))
                .isInstanceOf(Verdict.Refuse.class);
    }

    @Test
    void voterOfAnotherClusterIsNamed() {
        assertThat(BlankVoteGuard.judge(SELF, VOTERS, List.of(new PeerLog(2, "other", "d2", true, Map.of()))))
                .isInstanceOfSatisfying(
                        Verdict.Refuse.class,
                        refuse -> assertThat(refuse.sentence()).contains("cluster other"));
    }
}
