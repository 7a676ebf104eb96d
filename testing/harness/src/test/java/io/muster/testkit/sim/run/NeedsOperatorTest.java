package io.muster.testkit.sim.run;

import static org.assertj.core.api.Assertions.assertThat;

import io.muster.agent.core.port.CallbackKind;
import io.muster.testkit.sim.rounds.Incident;
import io.muster.testkit.sim.rounds.NeedsOperator;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Locale;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;

/** The manual promises exactly what the healing oracle enforces. */
class NeedsOperatorTest {
    private static final Path STATES = Path.of("../..", "docs", "self-healing.md");
    private static final Path BOUNDS = Path.of("../..", "docs", "simulator.md");

    @Test
    void theTableListsTheStatesThatTheOracleAllows() throws IOException {
        List<List<String>> rows = table(STATES, "state");
        assertThat(rows.stream().map(row -> row.get(0)))
                .containsExactlyElementsOf(Stream.of(NeedsOperator.values())
                        .map(NeedsOperatorTest::label)
                        .toList());
        assertThat(rows).allSatisfy(row -> assertThat(row).hasSize(4).doesNotContain(""));
    }

    @Test
    void theBoundsAreThoseOfTheOracle() throws IOException {
        assertThat(table(BOUNDS, "incident").stream()
                        .map(row -> List.of(row.get(0), row.get(2), row.get(3), row.get(4))))
                .containsExactlyElementsOf(Stream.of(Incident.values())
                        .map(each -> List.of(
                                label(each),
                                each.lastsSeconds + " s",
                                (each.hungCall() == null ? "" : "T + ") + each.unservedSeconds + " s",
                                (each.hungCall() == CallbackKind.PREPARE ? "T + " : "") + HealingOracle.REPAIR_SECONDS
                                        + " s"))
                        .toList());
        assertThat(Files.readString(BOUNDS))
                .contains(
                        "at most " + HealingCost.CHANGES + " times, plus " + HealingCost.CHANGES_PER_MINUTE
                                + " times a minute",
                        "At most " + HealingCost.COPIES_PER_REPLICA + " copies");
    }

    private static List<List<String>> table(Path page, String firstHeading) throws IOException {
        return Files.readAllLines(page).stream()
                .dropWhile(line -> !line.startsWith("| " + firstHeading + " |"))
                .skip(2)
                .takeWhile(line -> line.startsWith("|"))
                .map(line ->
                        Stream.of(line.split("\\|")).skip(1).map(String::strip).toList())
                .toList();
    }

    private static String label(Enum<?> value) {
        return value.name().toLowerCase(Locale.ROOT).replace('_', ' ');
    }
}
