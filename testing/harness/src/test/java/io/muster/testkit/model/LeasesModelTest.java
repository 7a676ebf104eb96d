package io.muster.testkit.model;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.Map;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.EnumSource;

/** Leases that a majority of the voters renews, model-checked like {@link OwnershipModelTest}. */
@Tag("model-2")
class LeasesModelTest {
    /** Values for the constants of Leases.tla. */
    enum Bounds {
        RESTARTS("{a, b, c}", "{}", 0, 3, 2, "readmit, restart"),
        RESIZING("{a}", "{{a, b}, {a}, {b}}", 2, 4, 1, "readmit, restart"),
        REPLACEMENT("{a, b, c}", "{{a, b, d}}", 1, 2, 1, ""),
        UPGRADE("{a, b, c}", "{}", 0, 3, 1, "upgrade, readmit, restart"),
        SHORTENING("{a, b, c}", "{}", 0, 3, 2, "shorten, restart"),
        LENGTHENING("{a}", "{}", 0, 5, 2, "shorten, restart"),
        RESTORE("{a, b, c}", "{}", 0, 1, 1, "restore"),
        UPGRADE_AND_CHANGE("{a}", "{{b}}", 1, 3, 1, "upgrade, readmit, restart"),
        SHORTENING_AND_CHANGE("{a}", "{{b}}", 1, 3, 2, "shorten");

        private final String first;
        private final String targets;
        private final int changes;
        private final int entries;
        private final int length;
        private final String features;

        Bounds(String first, String targets, int changes, int entries, int length, String features) {
            this.first = first;
            this.targets = targets;
            this.changes = changes;
            this.entries = entries;
            this.length = length;
            this.features = features;
        }

        ModelChecker.Result check(String name, String bug, String properties) throws Exception {
            Map<String, String> constants = Map.of(
                    "First",
                    first,
                    "Targets",
                    targets,
                    "MaxChanges",
                    Integer.toString(changes),
                    "MaxLog",
                    Integer.toString(entries),
                    "Long",
                    Integer.toString(length),
                    "Features",
                    "{" + features.replaceAll("\\w+", "\"$0\"") + "}",
                    "Bug",
                    '"' + bug + '"');
            return new ModelChecker().check("Leases-" + name, "Leases.cfg", constants, properties);
        }
    }

    @ParameterizedTest
    @EnumSource
    void thereIsOneOwnerAndAMajorityCanRenew(Bounds bounds) throws Exception {
        ModelChecker.Result result = bounds.check(bounds.name(), "none", "");

        assertThat(result.noError()).as(result.output()).isTrue();
        assertThat(result.distinctStates()).as(result.output()).isGreaterThan(500);
    }

    @ParameterizedTest
    @CsvSource({
        "RestartForgetsPromises, RESTARTS, OneValidOwner",
        "AnswersBeforeReplay, RESTARTS, OneValidOwner",
        "LowestOffsetCounts, RESTARTS, OneValidOwner",
        "CountsFromLastAnswer, RESTARTS, OneValidOwner",
        "EarlierReportCounts, RESTARTS, OneValidOwner",
        "SuccessorTrustsWithdrawal, RESTARTS, OneValidOwner",
        "LostSessionIsProof, RESTARTS, OneValidOwner",
        "SilenceIsProof, RESTARTS, OneValidOwner",
        "NamesOnlyAppliedVoters, RESIZING, OneValidOwner",
        "NamesOnlyStoredVoters, REPLACEMENT, OneValidOwner",
        "OldVotersForgotten, RESIZING, OneValidOwner",
        "ReportPrecedesChange, REPLACEMENT, OneValidOwner",
        "ChangeWaitsForApply, UPGRADE_AND_CHANGE, Renewable",
        "VerdictSurvivesReadmission, RESTARTS, OneValidOwner",
        "VerdictSurvivesFinalize, UPGRADE, OneValidOwner",
        "LengthenedBeyondBound, LENGTHENING, OneValidOwner",
        "OldLeasesForgotten, UPGRADE, OneValidOwner",
        "CountsBeforeFinalize, UPGRADE, OneValidOwner",
        "LongestAnswerCounts, SHORTENING, OneValidOwner",
        "RestartAssumesCurrentLength, SHORTENING, OneValidOwner",
        "BoundLoweredByTime, SHORTENING, OneValidOwner",
        "GenerationsMix, RESTORE, OneValidOwner",
        "RestoredAtOnce, RESTORE, OneValidOwner",
        "RestoredBesideStalledVoters, RESTORE, OneValidOwner"
    })
    void findsAPlantedBug(String bug, Bounds bounds, String invariant) throws Exception {
        ModelChecker.Result result = bounds.check(bug, bug, "INVARIANT " + invariant);

        assertThat(result.violated()).as(result.output()).isEqualTo(invariant);
    }

    @ParameterizedTest
    @CsvSource({
        "NeverGrantedBesideAPromise, RESTARTS",
        "NeverRenewedAfterGrant, RESTARTS",
        "NeverGrantedByNewVoters, RESIZING",
        "NeverGrantedAfterFinalize, UPGRADE",
        "NeverLowered, SHORTENING",
        "NeverRestored, RESTORE"
    })
    void isNotVacuous(String never, Bounds bounds) throws Exception {
        ModelChecker.Result result = bounds.check(never, "none", "INVARIANT " + never);

        assertThat(result.violated()).as(result.output()).isEqualTo(never);
    }
}
