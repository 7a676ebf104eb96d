package io.muster.testkit.model;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.HashMap;
import java.util.Locale;
import java.util.Map;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/**
 * The ownership protocol, model-checked: no reachable state breaks an invariant; each rule that is switched off lets TLC find
 * the invariant that rests on it broken; and what the protocol is for does happen.
 */
@Tag("model-1")
class OwnershipModelTest {
    /** Longer histories of fewer brokers, and time in which a lease can be half over. */
    private static final Map<String, String> DEEPER =
            Map.of("Brokers", "{b1, b2}", "MaxOffset", "4", "Drift", "1", "Promise", "2");

    private final ModelChecker checker = new ModelChecker();

    @Test
    void noStateOfThreeBrokersAndTwoControllersBreaksAnInvariant() throws Exception {
        holds("Ownership.cfg", 175_000);
    }

    @Test
    void noStateWithMessagesThatTakeTimeBreaksAnInvariant() throws Exception {
        holds("Transit.cfg", 85_000);
    }

    @Test
    void noStateWithForgedSignsOfDeathBreaksAnInvariant() throws Exception {
        holds("Refusals.cfg", 169_000);
    }

    private void holds(String config, long fewestStates) throws Exception {
        ModelChecker.Result result = checker.check(config, config, Map.of(), "");
        System.out.printf(
                Locale.ROOT, "%s: %,d distinct states, %.1f s%n", config, result.distinctStates(), result.seconds());
        assertThat(result.noError()).as(result.output()).isTrue();
        assertThat(result.distinctStates()).as(result.output()).isGreaterThan(fewestStates);
    }

    @ParameterizedTest
    @CsvSource({
        "RenewedAfterWithdrawal, Ownership.cfg, OneValidOwner",
        "ReportedBeforeWithdrawal, Ownership.cfg, OneValidOwner",
        "GrantBeforeLeaseOver, Ownership.cfg, OneValidOwner",
        "FencedBeforeLeaseOver, Ownership.cfg, OneValidOwner",
        "PredecessorForgotten, Ownership.cfg, OneValidOwner",
        "DeposedBatchCounts, Ownership.cfg, OneControllerActsPerTerm",
        "BrokenStreamIsProof, Ownership.cfg, OneValidOwner",
        "RefusalIsProof, Refusals.cfg, OneValidOwner",
        "ResetIsProof, Refusals.cfg, OneValidOwner",
        "AddressNotVerified, Refusals.cfg, OneValidOwner",
        "RaftNotAsked, Refusals.cfg, OneValidOwner",
        "CondemnedIsRenewed, Ownership.cfg, OneValidOwner",
        "AckedWhileActing, Ownership.cfg, OneValidOwner",
        "AckedAtTimeout, Ownership.cfg, OneValidOwner",
        "ResumedWithOldImage, Ownership.cfg, OneValidOwner",
        "DirectoryTakesOver, Ownership.cfg, OneValidOwner",
        "LateRegistrationTakesOver, Ownership.cfg, EpochsRiseStrictly",
        "LeaseCountsFromAnswer, Transit.cfg, OneValidOwner",
        "GrantKeepsEpoch, Ownership.cfg, EpochsRiseStrictly",
        "FencedKeepsWork, Ownership.cfg, FencedLeadsNothing",
        "UnfencedWithoutClock, Ownership.cfg, EveryLiveBrokerHasADeadline",
    })
    void findsWhatARuleIsThereFor(String bug, String config, String invariant) throws Exception {
        String statement = (invariant.equals("EpochsRiseStrictly") ? "PROPERTY " : "INVARIANT ") + invariant;
        Map<String, String> constants = Map.of("Bug", '"' + bug + '"', "Brokers", "{b1, b2}");
        violates(bug, config, constants, statement, invariant);
    }

    @Test
    void findsALeaseThatIsNotShorterThanThePromiseByTheMargin() throws Exception {
        violates("Margin", "Ownership.cfg", Map.of("Drift", "1"), "INVARIANT OneValidOwner", "OneValidOwner");
    }

    @ParameterizedTest
    @CsvSource({
        "NeverHandedOver, PROPERTY",
        "NeverOutlasted, PROPERTY",
        "NeverGrantedBySecond, PROPERTY",
        "NeverRenewedWhileWithdrawn, PROPERTY",
        "NeverOvertaken, INVARIANT",
        "NeverStray, INVARIANT",
    })
    void isNotVacuous(String never, String kind) throws Exception {
        violates(never, "Ownership.cfg", DEEPER, kind + " " + never, never);
    }

    @ParameterizedTest
    @CsvSource({"NeverProvedGone", "NeverProvedGoneByTheNext"})
    void deathIsProvedThoughSignsMayBeForged(String never) throws Exception {
        violates(never, "Refusals.cfg", Map.of(), "PROPERTY " + never, never);
    }

    /** It takes a fence, a registration, an unfencing and a grant; without elections, which multiply the states. */
    @Test
    void aNewProcessOwnsOnceTheLastOneIsGone() throws Exception {
        Map<String, String> longer = new HashMap<>(DEEPER);
        longer.put("MaxOffset", "5");
        longer.put("MaxTerm", "1");
        String never = "NeverOwnedAfterRestart";
        violates(never, "Ownership.cfg", longer, "INVARIANT " + never, never);
    }

    private void violates(String name, String config, Map<String, String> constants, String statement, String violated)
            throws Exception {
        ModelChecker.Result result = checker.check(name, config, constants, statement);
        System.out.printf(Locale.ROOT, "%s: %s is violated, %.1f s%n", name, result.violated(), result.seconds());
        assertThat(result.violated()).as(result.output()).isEqualTo(violated);
    }
}
