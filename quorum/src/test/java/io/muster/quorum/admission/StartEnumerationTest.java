package io.muster.quorum.admission;

import static org.assertj.core.api.Assertions.assertThat;

import io.muster.quorum.admission.PeerLog.Flag;
import io.muster.quorum.admission.StartScenario.Shape;
import io.muster.quorum.admission.StartWorld.Rules;
import java.util.List;
import java.util.Optional;
import java.util.function.UnaryOperator;
import java.util.stream.Stream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;

/** Every {@link StartScenario} keeps the checks of {@link StartWorld}, and those checks catch planted bugs. */
class StartEnumerationTest {
    private static Stream<String> violations(Shape shape, Rules rules) {
        return StartScenario.all(shape).parallelStream()
                .flatMap(scenario -> StartWorld.violations(scenario, rules).stream());
    }

    private static void assertCaught(Shape shape, String violation, Rules bug) {
        assertThat(violations(shape, bug)
                        .filter(found -> found.startsWith(violation + ":"))
                        .findAny())
                .isPresent();
    }

    @Test
    @Tag("gate")
    void oneVoterGrowsToThree() {
        assertThat(violations(Shape.ONE_TO_THREE, new Rules() {}).findAny()).isEmpty();
    }

    @ParameterizedTest
    @EnumSource(names = "ONE_TO_THREE", mode = EnumSource.Mode.EXCLUDE)
    @Tag("quorum-4")
    void largerClusters(Shape shape) {
        assertThat(violations(shape, new Rules() {}).findAny()).isEmpty();
    }

    @ParameterizedTest
    @EnumSource(names = {"ONE_TO_THREE", "THREE_MOVED"})
    @Tag("quorum-4")
    void catchesALogThatCountsTowardsFoundingBecauseItsVoterIsNotAdmittedYet(Shape shape) {
        assertCaught(shape, "a second log is founded", new Rules() {
            @Override
            public StartDecision decide(StartingVoter self, List<PeerLog> replies, Survey survey) {
                UnaryOperator<PeerLog> hide =
                        peer -> peer.is(Flag.ADMITTED) ? peer : TestPeers.withLog(peer, PeerLog.Log.blank(0));
                return new StartDecision(
                        self,
                        replies.stream().map(hide).toList(),
                        new Survey(survey.answers().stream().map(hide).toList(), survey.unreachable()));
            }
        });
    }

    @Test
    @Tag("quorum-4")
    void catchesSilenceThatCountsAsConsent() {
        assertCaught(Shape.GROWN_TO_THREE, "a second log is founded", new Rules() {
            @Override
            public StartDecision decide(StartingVoter self, List<PeerLog> replies, Survey survey) {
                return new StartDecision(self, replies, new Survey(survey.answers(), List.of()));
            }
        });
    }

    @Test
    @Tag("quorum-4")
    void catchesAForeignDiskThatStopsRunningVoters() {
        assertCaught(Shape.THREE, "a healthy voter stops", new Rules() {
            @Override
            public boolean stops(StartingVoter self, List<PeerLog> replies) {
                return Rules.super.stops(
                        self,
                        replies.stream()
                                .map(peer -> TestPeers.withState(
                                        TestPeers.withLogId(peer, 0),
                                        peer.state().listed(),
                                        Flag.ADMITTED))
                                .toList());
            }
        });
    }

    @Test
    @Tag("quorum-4")
    void catchesOneMistypedNameThatStopsTheOthers() {
        assertCaught(Shape.THREE, "a voter is refused because of a minority", new Rules() {
            @Override
            public Verdict verdict(StartDecision decision, StartingVoter self, List<PeerLog> replies) {
                boolean differs = replies.stream()
                        .anyMatch(peer -> !peer.clusterId().equals(self.claim().clusterId()));
                return differs ? new Verdict.Unusable("another cluster") : decision.verdict();
            }
        });
    }

    @Test
    @Tag("quorum-4")
    void catchesWitnessesWithoutRecords() {
        assertCaught(Shape.THREE, "a voter votes with lost data", new Rules() {
            @Override
            public StartDecision decide(StartingVoter self, List<PeerLog> replies, Survey survey) {
                return new StartDecision(
                        self,
                        replies.stream()
                                .map(peer -> peer.withSeen(Optional.empty()))
                                .toList(),
                        survey);
            }
        });
    }
}
