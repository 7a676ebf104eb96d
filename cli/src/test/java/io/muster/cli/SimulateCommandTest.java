package io.muster.cli;

import static io.muster.cli.Outcome.muster;
import static org.assertj.core.api.Assertions.assertThat;

import com.google.gson.JsonObject;
import com.google.gson.JsonParser;
import java.util.List;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

@Tag("operations-1")
class SimulateCommandTest {
    @Test
    void aSimulationSaysWhatItWas() {
        Outcome outcome = muster("simulate", "--seed", "5", "--seeds", "2", "--hours", "0.05", "-o", "json");

        assertThat(outcome.code()).as(outcome.err()).isZero();
        JsonObject json = JsonParser.parseString(outcome.out()).getAsJsonObject();
        assertThat(json.get("seeds").getAsInt()).isEqualTo(2);
        assertThat(json.get("simulatedHours").getAsDouble()).isGreaterThanOrEqualTo(0.1);
        assertThat(json.getAsJsonObject("faults").keySet()).isNotEmpty();
        assertThat(json.getAsJsonObject("invariantChecks").keySet()).contains("1", "5", "7", "12", "21");
        assertThat(json.getAsJsonObject("pairs").get("met").getAsInt()).isPositive();
        assertThat(json.getAsJsonObject("pairs").getAsJsonArray("neverMet")).isNotEmpty();
        assertThat(json.getAsJsonArray("failures")).isEmpty();
        assertThat(json.getAsJsonObject("exemptions").keySet()).contains("lease_ended", "needs_operator");
    }

    @Test
    void aTracedSimulationTellsEveryStepAndIsTheSameEachTime() {
        String[] line = {"simulate", "--seed", "3", "--seeds", "1", "--hours", "0.02", "--trace"};
        List<String> steps =
                muster(line).out().lines().filter(l -> l.contains(" s  ")).toList();

        assertThat(steps).anyMatch(step -> step.contains("committed 0 in term 1: BOOTSTRAP"));
        assertThat(muster(line).out().lines().filter(l -> l.contains(" s  ")).toList())
                .isEqualTo(steps);
    }
}
