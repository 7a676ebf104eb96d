package io.muster.testkit.model;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.Map;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

/** The ready set of a replicated partition, model-checked like {@link OwnershipModelTest}. */
@Tag("model-1")
class ReplicationModelTest {
    private static final String CONFIG = "Replication.cfg";
    private static final String INVARIANT = "ReadyAndEligibleAreComplete";

    private final ModelChecker checker = new ModelChecker();

    @Test
    void everyReadyOrEligibleReplicaHasTheAcknowledgedWrite() throws Exception {
        ModelChecker.Result result = checker.check(CONFIG, CONFIG, Map.of(), "");

        assertThat(result.noError()).as(result.output()).isTrue();
        assertThat(result.distinctStates()).as(result.output()).isGreaterThan(800_000);
    }

    @ParameterizedTest
    @ValueSource(
            strings = {
                "CheckedBeforePending",
                "EvictionCountsAtOnce",
                "PendingTimesOut",
                "BrokerEpochIgnored",
                "VersionIgnored",
                "PendingEndsWithOwnership",
                "AcknowledgedBelowMinimum",
                "RestoredSetsTrusted",
                "DataIdIgnored",
                "EligibleSurvivesLowerMinimum",
                "OldReportAdmits"
            })
    void findsWhatARuleIsThereFor(String bug) throws Exception {
        ModelChecker.Result result =
                checker.check(bug, CONFIG, Map.of("Bug", '"' + bug + '"'), "INVARIANT " + INVARIANT);

        assertThat(result.violated()).as(result.output()).isEqualTo(INVARIANT);
    }

    @ParameterizedTest
    @CsvSource({
        "NeverAcknowledgedByASuccessor, INVARIANT",
        "NeverAcknowledgedWithoutOne, INVARIANT",
        "NeverGrantedToAnEligible, PROPERTY"
    })
    void isNotVacuous(String never, String kind) throws Exception {
        ModelChecker.Result result = checker.check(never, CONFIG, Map.of(), kind + " " + never);

        assertThat(result.violated()).as(result.output()).isEqualTo(never);
    }
}
