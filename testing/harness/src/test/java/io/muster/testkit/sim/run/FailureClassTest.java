package io.muster.testkit.sim.run;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.catchThrowable;

import io.muster.metadata.image.InvariantViolation;
import io.muster.testkit.invariant.FailureClass;
import io.muster.testkit.invariant.Invariants;
import io.muster.testkit.sim.rounds.SimulationFailed;
import io.muster.testkit.sim.rounds.SimulationSummary;
import java.io.PrintWriter;
import java.io.StringWriter;
import java.time.Duration;
import java.util.List;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class FailureClassTest {
    @ParameterizedTest
    @CsvSource({
        "5, SAFETY",
        "22, SAFETY",
        "26, SAFETY",
        "8, OUTAGE",
        "12, OUTAGE",
        "23, OUTAGE",
        "9, OTHER",
        "21, OTHER"
    })
    void aViolationHasTheWorstClassOfItsInvariant(int number, FailureClass expected) {
        Throwable broken = catchThrowable(() -> new Invariants(1).judge(number, false, "planted"));

        assertThat(failed(1, new IllegalStateException(broken)).failureClass()).isEqualTo(expected);
    }

    @Test
    void aCheckMayNameAMilderClass() {
        Throwable broken =
                catchThrowable(() -> new Invariants(1).judge(23, FailureClass.OTHER, false, () -> "planted"));

        assertThat(failed(1, broken).failureClass().blocksRelease()).isFalse();
    }

    @Test
    void theSummaryCountsEachClass() {
        SimulationSummary.Adder adder = new SimulationSummary.Adder();
        adder.add(failed(1, new NullPointerException()));
        adder.add(failed(2, new InvariantViolation("planted")));
        adder.add(failed(3, new AssertionError()));
        StringWriter text = new StringWriter();

        adder.summary().print(new PrintWriter(text));

        assertThat(text.toString()).containsPattern("failures +3\\s+safety +2\\s+crash +1\\s+outage +0\\s+other +0");
        assertThat(adder.summary().failures())
                .allMatch(failure -> failure.failureClass().blocksRelease());
    }

    private static SimulationFailed failed(long seed, Throwable cause) {
        return new SimulationFailed("a plan", seed, Duration.ofMinutes(1), List.of(), cause);
    }
}
