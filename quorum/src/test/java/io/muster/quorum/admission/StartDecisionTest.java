package io.muster.quorum.admission;

import static org.assertj.core.api.Assertions.assertThat;

import io.muster.config.Voter;
import io.muster.metadata.log.VoterSeat;
import io.muster.net.HostPort;
import io.muster.quorum.NewestVoters;
import io.muster.quorum.VoterPosition;
import io.muster.quorum.admission.PeerLog.Flag;
import io.muster.quorum.admission.StartingVoter.Stage;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import org.junit.jupiter.api.Test;

/** Voter 1 decides. */
class StartDecisionTest {
    private static final Set<Integer> THREE = Set.of(1, 2, 3);
    private static final Set<Integer> FIVE = Set.of(1, 2, 3, 4, 5);
    private static final long LOG_ID = 17;
    private static final VoterPosition FAR = new VoterPosition(5, 5, 100);

    private static VoterClaim claim(String directory, long start, VoterPosition reached) {
        return new VoterClaim(1, "c", directory, start, "run-" + start + "-" + reached, reached);
    }

    private static PeerLog knows(int node, VoterClaim seen) {
        return knowsNothing(node).withSeen(Optional.of(seen));
    }

    private static PeerLog knowsNothing(int node) {
        return TestPeers.withLogId(TestPeers.running(node, "c", TestPeers.seats(THREE), 0), LOG_ID);
    }

    private static Verdict judge(VoterClaim self, boolean moved, PeerLog... answers) {
        return judge(returning(self, moved), answers);
    }

    private static Verdict judge(StartingVoter self, PeerLog... answers) {
        return new StartDecision(self, List.of(answers), Survey.NONE).verdict();
    }

    private static StartingVoter returning(VoterClaim claim, boolean moved) {
        var directory = new StartingVoter.Directory(Stage.JOINED, 0, Map.of(), moved, true, true, "/data/place");
        return new StartingVoter(
                claim,
                "orders",
                TestPeers.voters(THREE),
                TestPeers.voters(THREE),
                knowsNothing(1).log(),
                directory);
    }

    private static StartingVoter blank(Set<Integer> listed) {
        return blank(listed, new StartingVoter.Directory(Stage.NEW, -1, Map.of(), false, true, false, ""));
    }

    private static StartingVoter blank(Set<Integer> listed, StartingVoter.Directory directory) {
        List<Voter> voters = TestPeers.voters(listed);
        return new StartingVoter(
                claim("d1", 2, VoterPosition.NONE), "orders", voters, voters, PeerLog.Log.blank(0), directory);
    }

    private static PeerLog fresh(int node, Set<Integer> listed) {
        return TestPeers.withState(
                TestPeers.withLog(knowsNothing(node), PeerLog.Log.blank(0)), listed, Flag.NOTES_VOTERS);
    }

    private static PeerLog misnamed(int node) {
        return new PeerLog(
                node,
                "C",
                "d" + node,
                PeerLog.Log.blank(0),
                new PeerLog.State("Orders", "" + node, THREE, Set.of()),
                Optional.empty());
    }

    private static void assertWaits(Verdict verdict, String... why) {
        assertThat(verdict)
                .isInstanceOfSatisfying(
                        Verdict.Wait.class, wait -> assertThat(wait.sentence()).contains(why));
    }

    @Test
    void foundingNeedsMoreThanHalfOfTheOthersWithTheSameList() {
        assertThat(judge(blank(THREE), fresh(2, THREE), fresh(3, THREE))).isEqualTo(new Verdict.Found());
        assertWaits(judge(blank(THREE), fresh(2, THREE)), "waiting for 3@h:3");
        assertWaits(judge(blank(THREE), fresh(2, THREE), fresh(3, FIVE)), "Node 3 lists the voters [1, 2, 3, 4, 5]");
        assertWaits(judge(blank(FIVE), fresh(2, FIVE), fresh(3, FIVE)), "3 of the 4");
        assertThat(judge(blank(FIVE), fresh(2, FIVE), fresh(3, FIVE), fresh(4, FIVE)))
                .isEqualTo(new Verdict.Found());
    }

    @Test
    void aFormerBrokerFoundsOnlyWithAllListedVoters() {
        StartingVoter promoted =
                blank(FIVE, new StartingVoter.Directory(Stage.NEW, -1, Map.of(), false, true, true, ""));
        assertWaits(judge(promoted, fresh(2, FIVE), fresh(3, FIVE), fresh(4, FIVE)), "waiting for 5@");
    }

    @Test
    void aSoleVoterWaitsForUnreachableServersUnlessAnOperatorFormattedIt() {
        Survey cut = new Survey(List.of(), List.of(new HostPort("h", 2)));
        StartingVoter formatted =
                blank(Set.of(1), new StartingVoter.Directory(Stage.NEW, -1, Map.of(), false, false, false, ""));

        assertWaits(new StartDecision(blank(Set.of(1)), List.of(), cut).verdict(), "h:2", "muster storage format");
        assertThat(new StartDecision(formatted, List.of(), cut).verdict()).isEqualTo(new Verdict.Found());
        assertThat(judge(blank(Set.of(1)))).isEqualTo(new Verdict.Found());
    }

    @Test
    void anInitialVoterThatNeverTookPartResumesHoweverLate() {
        assertThat(judge(blank(THREE), knowsNothing(2), knowsNothing(3))).isEqualTo(new Verdict.Resume());
        assertWaits(judge(blank(THREE), knowsNothing(2)), "waiting for 3@");
        assertThat(judge(blank(Set.of(1, 2)), knowsNothing(2)))
                .as("with another list")
                .isEqualTo(new Verdict.Join(0));
    }

    @Test
    void blankWitnessesDoNotSpeakForALogThatHasNotCheckedTheClaim() {
        PeerLog survivor = TestPeers.running(5, "c", TestPeers.seats(FIVE), 0);
        var survey = new Survey(List.of(survivor), List.of());

        assertWaits(
                new StartDecision(blank(FIVE), List.of(fresh(2, FIVE), fresh(3, FIVE), fresh(4, FIVE)), survey)
                        .verdict(),
                "nodes with a log: 5");
        assertThat(judge(blank(FIVE), fresh(2, FIVE), fresh(3, FIVE), survivor)).isEqualTo(new Verdict.Resume());
    }

    @Test
    void theRecordOfAnInterruptedRejoinShowsThatAVoterIsNotLate() {
        VoterClaim rejoining = new VoterClaim(1, "c", "second", 2, "r", FAR, "1-a", 0, true);
        assertThat(judge(blank(THREE), knows(2, rejoining), knows(3, rejoining)))
                .isEqualTo(new Verdict.Join(0));
    }

    @Test
    void mistypedNewcomersDoNotOutvoteTheVotersOfALog() {
        StartingVoter old = returning(claim("d1", 8, FAR), false);
        var moving = new StartingVoter(
                old.claim(), "orders", TestPeers.voters(Set.of(1, 4, 5)), old.voters(), old.log(), old.directory());
        assertWaits(judge(moving, misnamed(4), misnamed(5)), "waiting for 2@h:2, 3@h:3");
    }

    @Test
    void aWipedVoterJoinsUnderANewIdOnceThereIsALeader() {
        PeerLog witness = knows(2, claim("lost", 4, FAR));
        assertThat(judge(blank(THREE), witness)).isEqualTo(new Verdict.Join(0));
        assertWaits(
                judge(blank(THREE), TestPeers.withState(witness, THREE, Flag.NOTES_VOTERS), fresh(3, THREE)),
                "lost-majority.md");
        assertThat(judge(blank(THREE), TestPeers.withState(knowsNothing(2), THREE, Flag.HAS_LEADER), knowsNothing(3)))
                .as("a voter that kept no records cannot vouch for it")
                .isEqualTo(new Verdict.Join(0));
    }

    @Test
    void votersThatWereReplacedCannotSayThatAnotherNeverTookPart() {
        List<VoterSeat> seats =
                List.of(new VoterSeat("1", 1, "h:1"), new VoterSeat("2-a", 2, "h:2"), new VoterSeat("3-b", 3, "h:3"));
        assertThat(judge(blank(THREE), TestPeers.running(2, "c", seats, 9), TestPeers.running(3, "c", seats, 9)))
                .isEqualTo(new Verdict.Join(0));
    }

    @Test
    void aDirectoryThatLostOnlyItsLogIsRefused() {
        assertRefused(
                judge(blank(THREE), knows(2, claim("d1", 4, FAR))),
                "participated with the same directory, up to start 4");
    }

    @Test
    void aVoterThatCrashedWhileItAnnouncedItselfMayDoSoAgain() {
        StartingVoter self =
                blank(THREE, new StartingVoter.Directory(Stage.ANNOUNCING, -1, Map.of(), false, true, false, ""));
        assertThat(judge(
                        self,
                        fresh(2, THREE),
                        fresh(3, THREE).withSeen(Optional.of(claim("d1", 1, VoterPosition.NONE)))))
                .isEqualTo(new Verdict.Found());
        assertRefused(judge(self, knowsNothing(2), knows(3, claim("d1", 1, FAR))), "same directory");
    }

    @Test
    void aVoterWaitsWhileAReleaseBefore060Answers() {
        PeerLog old = TestPeers.withState(knowsNothing(3), THREE, Flag.UNSUPPORTED_RELEASE);
        StartingVoter self = returning(claim("d1", 8, FAR), false);
        Verdict besideOld = new StartDecision(self, List.of(knowsNothing(2)), new Survey(List.of(old), List.of()))
                .verdict(() -> true);

        assertWaits(besideOld, "Voter 3 runs a release before 0.6.0", "stop all nodes, copy their directories");
        assertThat(new StartDecision(self, List.of(knowsNothing(2)), Survey.NONE).verdict(() -> false))
                .as("a silent voter is not awaited")
                .isEqualTo(new Verdict.Resume());
        assertThat(new StartDecision(self, List.of(knowsNothing(2), old), Survey.NONE).witnessesOfThisRelease())
                .containsExactly(2);
    }

    @Test
    void beside060AVoterWaitsForFormatLevel9() {
        PeerLog previous = TestPeers.withState(knowsNothing(2), THREE, Flag.PREVIOUS_RELEASE);
        var decision = new StartDecision(returning(claim("d1", 8, FAR), false), List.of(previous), Survey.NONE);

        assertWaits(decision.verdict(() -> false), "muster features finalize");
        assertThat(decision.verdict(() -> true)).isEqualTo(new Verdict.Resume());
    }

    @Test
    void aClusterIsFoundedBeside060() {
        PeerLog previous = TestPeers.withState(fresh(2, THREE), THREE, Flag.PREVIOUS_RELEASE, Flag.NOTES_VOTERS);

        assertThat(new StartDecision(blank(THREE), List.of(previous, fresh(3, THREE)), Survey.NONE)
                        .verdict(() -> false))
                .isEqualTo(new Verdict.Found());
    }

    @Test
    void aLogIsRememberedUntilItsNodeAnswersBlank() {
        StartingVoter self =
                blank(FIVE, new StartingVoter.Directory(Stage.NEW, -1, Map.of(5, "old"), false, true, false, ""));

        assertWaits(judge(self, fresh(2, FIVE), fresh(3, FIVE), fresh(4, FIVE)), "nodes with a log: 5");
        assertThat(judge(self, fresh(2, FIVE), fresh(3, FIVE), fresh(5, FIVE))).isEqualTo(new Verdict.Found());
        assertThat(new StartDecision(self, List.of(), Survey.NONE).whileJoining())
                .isEmpty();
        assertThat(new StartDecision(self, List.of(fresh(5, FIVE)), Survey.NONE)
                        .whileJoining()
                        .orElseThrow()
                        .sentence())
                .contains("all voters have lost their logs");
    }

    @Test
    void onlyTheMinorityOfANameIsRefused() {
        assertWaits(judge(blank(THREE), fresh(2, THREE), misnamed(3)), "Node 3 does not count", "'Orders'");
        assertThat(judge(blank(THREE), misnamed(2), misnamed(3)))
                .isInstanceOfSatisfying(
                        Verdict.Refuse.class,
                        refuse -> assertThat(refuse.sentence()).contains("'Orders'", "'orders'", "cluster.name"));
    }

    @Test
    void neitherANewNorAForeignDirectoryIsAWitness() {
        VoterClaim self = claim("d1", 8, FAR);
        PeerLog foreign = TestPeers.withState(TestPeers.withLogId(knows(3, claim("other", 9, FAR)), 99), THREE);

        assertWaits(judge(self, false, fresh(2, THREE), foreign), "has metadata log 99");
        assertThat(judge(self, false, knowsNothing(2), foreign)).isEqualTo(new Verdict.Resume());
    }

    @Test
    void aRunningVoterBelievesOnlyAdmittedVotersOfItsLog() {
        StartingVoter self = returning(claim("d1", 8, FAR), false);
        PeerLog removed = TestPeers.running(3, "c", TestPeers.seats(Set.of(2, 3)), 9);
        PeerLog recovered = TestPeers.running(3, "c", 7, List.of(), -1, NewestVoters.UNKNOWN);

        for (PeerLog accuser : List.of(knows(3, claim("d1", 9, FAR)), removed, recovered)) {
            assertThat(StartDecision.whileRunning(self, List.of(accuser))).isPresent();
            assertThat(StartDecision.whileRunning(self, List.of(TestPeers.withLogId(accuser, 99))))
                    .isEmpty();
            assertThat(StartDecision.whileRunning(self, List.of(TestPeers.withState(accuser, THREE))))
                    .isEmpty();
        }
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
    void aLaterTermExcusesNoShorterLogOfAVoterThatRecordsItsTruncations() {
        VoterClaim shorter = new VoterClaim(1, "c", "d1", 8, "r", new VoterPosition(6, 5, 90), "1", 0, true);
        assertRefused(judge(shorter, false, knows(3, claim("d1", 7, FAR))), "index 100 of term 5");
    }

    /** A witness whose voters have {@code successor} in place of voter 1. */
    private static PeerLog replacedBy(VoterSeat successor, VoterClaim seen) {
        List<VoterSeat> seats = new ArrayList<>(TestPeers.seats(Set.of(2, 3)));
        seats.add(successor);
        return TestPeers.withLogId(TestPeers.running(2, "c", seats, 9), LOG_ID).withSeen(Optional.of(seen));
    }

    @Test
    void aReplacedDirectoryRejoinsOnlyBesideALeaderAndWithoutItsSuccessor() {
        StartingVoter self = returning(claim("d1", 8, FAR), false);
        PeerLog witness = replacedBy(new VoterSeat("1-a", 1, "h:1"), claim("d1", 7, FAR));
        PeerLog successor = new PeerLog(1, "c", "newer", witness.log(), witness.state(), Optional.empty());

        assertThat(judge(self, witness)).isInstanceOf(Verdict.Rejoin.class);
        assertThat(new StartDecision(self, List.of(witness), Survey.NONE).mustBeAdded())
                .as("it is no witness meanwhile")
                .isTrue();
        assertWaits(judge(self, TestPeers.withState(witness, THREE, Flag.ADMITTED)), "majority of the voters");
        assertWaits(
                new StartDecision(self, List.of(witness), new Survey(List.of(successor), List.of())).verdict(),
                "stop one of the two");
        assertThat(StartDecision.whileRunning(self, List.of(witness))).containsInstanceOf(Verdict.Removed.class);
        assertThat(judge(blank(THREE), witness))
                .as("after a crash that followed the move of its files")
                .isEqualTo(new Verdict.Join(0));
    }

    @Test
    void aStaleRemovedOrForeignDirectoryDoesNotRejoin() {
        StartingVoter self = returning(claim("d1", 8, FAR), false);
        VoterSeat successor = new VoterSeat("1-a", 1, "h:1");
        VoterClaim seen = claim("d1", 7, FAR);

        for (PeerLog witness : List.of(
                replacedBy(successor, claim("d1", 9, FAR)),
                replacedBy(new VoterSeat("1-a", 1, "elsewhere:1"), seen),
                replacedBy(new VoterSeat("4-a", 4, "h:1"), seen))) {
            assertThat(judge(self, witness)).isInstanceOf(Verdict.Removed.class);
        }
        assertWaits(judge(self, TestPeers.withLogId(replacedBy(successor, seen), 99)), "another quorum");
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
                                .contains("copied, moved or restored", "waiting for 2@h:2", "/data/place"));
        assertThat(judge(self, true, knows(3, claim("d1", 7, FAR)), knows(2, claim("d1", 7, FAR))))
                .isInstanceOf(Verdict.Admit.class);
    }

    @Test
    void aProcessIsNotJudgedByItsOwnEarlierWord() {
        VoterClaim self = new VoterClaim(1, "c", "d1", 8, "r", new VoterPosition(5, 5, 90));
        assertThat(judge(self, false, knows(2, self.withReached(FAR)))).isInstanceOf(Verdict.Admit.class);
    }
}
