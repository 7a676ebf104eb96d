package io.muster.quorum.admission;

import static org.assertj.core.api.Assertions.assertThat;

import io.muster.config.Voter;
import io.muster.net.HostPort;
import io.muster.quorum.VoterPosition;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import org.junit.jupiter.api.Test;

class ReturnGuardTest {
    private static final List<Voter> VOTERS = List.of(
            new Voter(1, new HostPort("a", 1)), new Voter(2, new HostPort("b", 2)), new Voter(3, new HostPort("c", 3)));
    private static final VoterPosition FAR = new VoterPosition(5, 5, 100);

    private static VoterClaim claim(String directory, long start, VoterPosition reached) {
        return new VoterClaim(1, "c", directory, start, "run-" + start + "-" + reached, reached);
    }

    private static PeerLog knows(int node, VoterClaim seen) {
        return new PeerLog(node, "c", "d" + node, false, Map.of(), true, Optional.of(seen));
    }

    private static PeerLog knowsNothing(int node) {
        return new PeerLog(node, "c", "d" + node, false, Map.of(), true, Optional.empty());
    }

    private static Verdict judge(VoterClaim self, boolean moved, PeerLog... answers) {
        return ReturnGuard.judge(self, moved, "/data/place", VOTERS, List.of(answers));
    }

    private static void assertRefused(Verdict verdict, String why) {
        assertThat(verdict)
                .isInstanceOfSatisfying(
                        Verdict.Refuse.class,
                        refuse -> assertThat(refuse.sentence()).contains(why, "Restore the directory of voter 1"));
    }

    @Test
    void oneOtherIsEnoughForThreeSoThatAVoterThatIsDownForGoodIsNotWaitedFor() {
        VoterClaim self = claim("d1", 8, FAR);
        assertThat(judge(self, false)).isInstanceOf(Verdict.Wait.class);
        assertThat(judge(self, false, knows(2, claim("d1", 7, FAR)))).isInstanceOf(Verdict.Admit.class);
        assertThat(judge(self, false, knowsNothing(3))).isInstanceOf(Verdict.Admit.class);
    }

    @Test
    void copyFromBetweenTwoStartsIsRefusedByWhoeverWasShownTheNewerOne() {
        assertRefused(judge(claim("d1", 8, FAR), false, knows(2, claim("d1", 9, FAR))), "process start 9");
        VoterClaim other = new VoterClaim(1, "c", "d1", 8, "another process", FAR);
        assertRefused(judge(claim("d1", 8, FAR), false, knows(2, other)), "process start 8");
    }

    @Test
    void copyThatCrossesNoStartIsRefusedByHowFarItsLogAndTermWere() {
        VoterClaim known = claim("d1", 7, FAR);
        assertRefused(
                judge(claim("d1", 8, new VoterPosition(5, 5, 99)), false, knows(3, known)), "index 100 of term 5");
        assertRefused(
                judge(claim("d1", 8, new VoterPosition(5, 4, 200)), false, knows(3, known)), "index 100 of term 5");
        assertRefused(judge(claim("d1", 8, new VoterPosition(4, 5, 100)), false, knows(3, known)), "in Raft term 5");
        assertThat(judge(claim("d1", 8, new VoterPosition(6, 6, 90)), false, knows(3, known)))
                .as("a later leader replaced what was not committed")
                .isInstanceOf(Verdict.Admit.class);
        assertThat(judge(claim("d1", 8, new VoterPosition(6, 5, 90)), false, knows(3, known)))
                .as("a later leader cut it, and the process ended before the rest came")
                .isInstanceOf(Verdict.Admit.class);
    }

    @Test
    void anotherDirectoryThatTookPartIsNamed() {
        assertRefused(
                judge(claim("d1", 8, FAR), false, knows(3, claim("d9", 1, FAR))), "participated with directory d9");
    }

    @Test
    void directoryThatLiesElsewhereNeedsEveryOther() {
        VoterClaim self = claim("d1", 8, FAR);
        assertThat(judge(self, true, knows(3, claim("d1", 7, FAR))))
                .isInstanceOfSatisfying(
                        Verdict.Wait.class,
                        wait -> assertThat(wait.sentence())
                                .contains("copied, moved or restored", "waiting for 2@b:2", "/data/place"));
        assertThat(judge(self, true, knows(3, claim("d1", 7, FAR)), knows(2, claim("d1", 7, FAR))))
                .isInstanceOf(Verdict.Admit.class);
    }

    @Test
    void aProcessIsNotJudgedByItsOwnEarlierWord() {
        VoterClaim self = new VoterClaim(1, "c", "d1", 8, "r", new VoterPosition(5, 5, 90));
        assertThat(judge(self, false, knows(2, self.withReached(FAR)))).isInstanceOf(Verdict.Admit.class);
    }
}
