package io.muster.it.matrix.compare;

import static io.muster.it.matrix.Measure.DURATION;
import static io.muster.it.matrix.Measure.OVERLAPS;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.muster.it.EarlierVersion;
import io.muster.it.matrix.Experience;
import io.muster.it.matrix.Experience.Reading;
import io.muster.it.matrix.Experiment;
import io.muster.it.matrix.Measure;
import io.muster.it.matrix.compare.Comparison.Verdict;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Set;
import java.util.TreeSet;
import java.util.concurrent.CompletableFuture;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** The rules of {@code .ci/compare-releases}, on planted differences. */
class ComparisonTest {
    private static final String RELEASE = "0123abcd99";
    private static final Experiment JOIN =
            CompareReleases.select(List.of("JOIN")).get(0);

    /** A build with one reading, which has a value for each run. */
    private static final class Planted implements Comparison.Build {
        final Set<Integer> started = new TreeSet<>();
        private final String row;
        private final Measure measure;
        private final long[] values;

        Planted(String row, Measure measure, long... values) {
            this.row = row;
            this.measure = measure;
            this.values = values;
        }

        @Override
        public CompletableFuture<Experience> run(Experiment experiment, int run) {
            started.add(run);
            Reading reading = new Reading(row, measure, values[Math.min(run, values.length - 1)], "");
            return CompletableFuture.completedFuture(new Experience(List.of(reading)));
        }
    }

    private static Planted overlaps(long... values) {
        return new Planted("store", OVERLAPS, values);
    }

    private static Planted takes(long... valuesMs) {
        return new Planted("store", DURATION, valuesMs);
    }

    private static Verdict judge(Planted earlier, Planted later, String... accepted) {
        return new Comparison(earlier, later, new Accepted(List.of(accepted), RELEASE)).judge(JOIN, List.of());
    }

    @ParameterizedTest
    @CsvSource({
        "OVERLAPS, 0, 1, 1",
        "OVERLAPS, 0, 0, 0",
        "OVERLAPS, 1, 90000, 0",
        "OVERLAPS, 3, 0, 0",
        "DURATION, 6000, 17000, 0",
        "DURATION, 6000, 17001, 1",
        "PROBE, 0, 5000, 0",
        "CAN_STOP, 0, 5001, 1"
    })
    void worseIsANewHarmOrOverTwiceAsLongPlusFiveSeconds(Measure measure, long earlier, long later, int worse) {
        Verdict verdict = judge(new Planted("store", measure, earlier), new Planted("store", measure, later));

        assertThat(verdict.worse()).hasSize(worse);
    }

    @Test
    void aDifferenceCountsIfItRecursInThreeReruns() {
        Planted later = overlaps(8, 1, 2, 3, 0);

        Verdict verdict = judge(overlaps(0), later);

        assertThat(verdict.worse()).map(Difference::describe).containsExactly("JOIN/store OVERLAPS: 0 -> 8");
        assertThat(later.started).containsExactly(0, 1, 2, 3);
    }

    @Test
    void oneRerunWithoutItIsEnough() {
        Planted later = overlaps(8, 0, 8, 8);

        assertThat(judge(overlaps(0), later).notRecurring()).hasSize(1);
        assertThat(later.started).containsExactly(0, 1);
        assertThat(judge(overlaps(0), overlaps(8, 8, 8, 0)).worse()).isEmpty();
    }

    @Test
    void aHarmThatTheEarlierBuildEscapedOnceIsNotNew() {
        assertThat(judge(overlaps(0, 0, 1), overlaps(1)).worse()).isEmpty();
    }

    @Test
    void anotherDifferenceIsNoRecurrence() {
        Difference first = new Difference("JOIN", "store", OVERLAPS, 0, 1, "");
        Difference otherRow = new Difference("JOIN", "job", OVERLAPS, 0, 1, "");
        Difference otherMeasure = new Difference("JOIN", "store", DURATION, 0, 9_000, "");

        assertThat(first.recursIn(List.of(otherRow, otherMeasure))).isFalse();
    }

    @Test
    void aRowThatTheEarlierBuildLacksIsLeftOut() {
        assertThat(judge(new Planted("job", OVERLAPS, 0), overlaps(1)).worse()).isEmpty();
    }

    @ParameterizedTest
    @CsvSource({"all, 0", "store, 0", "job, 1"})
    void whatDidNotCompleteOnTheEarlierBuildIsLeftOut(String incomplete, int worse) {
        Reading failure = new Reading(incomplete, Measure.INCOMPLETE, 1, "");
        Experience earlier = new Experience(List.of(failure, new Reading("store", OVERLAPS, 0, "")));
        Comparison.Build build = (experiment, run) -> CompletableFuture.completedFuture(earlier);

        Verdict verdict = new Comparison(build, overlaps(1), new Accepted(List.of(), RELEASE)).judge(JOIN, List.of());

        assertThat(verdict.worse()).hasSize(worse);
        assertThat(verdict.failedEarlier()).containsExactly(incomplete);
    }

    @Test
    void anAcceptedDifferenceIsListedAndNotRerun() {
        Planted later = overlaps(1);

        Verdict verdict = judge(overlaps(0), later, "# a reason", "0123abcd JOIN/.* OVERLAPS any");

        assertThat(verdict.accepted()).hasSize(1);
        assertThat(verdict.worse()).isEmpty();
        assertThat(later.started).containsExactly(0);
    }

    @ParameterizedTest
    @CsvSource({"ffffffff JOIN/store OVERLAPS any", "0123abcd JOIN/sto OVERLAPS any", "0123abcd .* LOST_WRITES any"})
    void anEntryAcceptsOnlyItsReleasesCellsAndMeasures(String entry) {
        assertThat(judge(overlaps(0), overlaps(1), "# a reason", entry).worse()).hasSize(1);
    }

    @Test
    void allowancesAddUpAndHaveALimit() {
        String[] accepted = {"# two reasons", "0123abcd .* DURATION +10000ms", "0123abcd .* DURATION +500ms"};

        assertThat(judge(takes(1_000), takes(17_500), accepted).worse()).isEmpty();
        assertThat(judge(takes(1_000), takes(17_501), accepted).worse()).hasSize(1);
    }

    @ParameterizedTest
    @CsvSource({
        "'', 0123abcd .* OVERLAPS any, reason",
        "# why, 0123abcd .* OVERLAPS, allowance",
        "# why, 0123abcd .* OVERLAPS +5ms, must be 'any'",
        "# why, 0123abcd .* DURATION 5s, +500ms",
        "# why, 0123abcd .* SPEED any, SPEED",
        "# why, 0.4.0 .* OVERLAPS any, commit"
    })
    void aMalformedEntryIsRejected(String above, String entry, String advice) {
        assertThatThrownBy(() -> new Accepted(List.of(above, entry), RELEASE))
                .hasMessageContainingAll("Line 2 of", advice);
    }

    @Test
    void theAcceptedFileDoesNotHideAStoreThatIsClosedInAJoin() throws IOException {
        Difference closed = new Difference("JOIN", "closes-store", Measure.RELEASED_UNDER_ACTIONS, 0, 8, "");
        List<String> lines = Files.readAllLines(Path.of(Accepted.FILE));

        assertThat(new Accepted(lines, EarlierVersion.last().commit()).covers(closed))
                .isFalse();
    }

    @Test
    void anAcceptedFileSavedOnWindowsReadsTheSame(@TempDir Path dir) throws IOException {
        Difference closed = new Difference("JOIN", "closes-store", Measure.RELEASED_UNDER_ACTIONS, 0, 8, "");
        Path file = Files.writeString(
                dir.resolve("accepted.txt"), "\uFEFF# a reason\r\n6c4ffe96 JOIN/.* RELEASED_UNDER_ACTIONS any\r\n");

        assertThat(Accepted.read(file, "6c4ffe96").covers(closed)).isTrue();
    }

    @Test
    void unknownNamesAreRejected() {
        Comparison comparison = new Comparison(overlaps(0), overlaps(1), new Accepted(List.of(), RELEASE));

        assertThatThrownBy(() -> comparison.judge(JOIN, List.of("stor"))).hasMessageContaining("[store]");
        assertThatThrownBy(() -> CompareReleases.select(List.of("JION/all"))).hasMessageContaining("JOIN");
    }

    @Test
    void onlyTheCodeOfTheApplicationsInvalidatesTheCache(@TempDir Path dir) throws IOException {
        Files.createDirectories(dir.resolve("store"));
        Files.writeString(dir.resolve("StoreNode.java"), "class StoreNode {}");
        Path compare = Files.createDirectories(dir.resolve("matrix/compare"));
        Path row = Files.writeString(dir.resolve("matrix/Row.java"), "class Row { String a = \"// b\"; }");
        String key = Sources.below(dir).key();

        Files.writeString(compare.resolve("Report.java"), "class Report {}");
        Files.writeString(dir.resolve("matrix/RowTest.java"), "class RowTest {}");
        Files.writeString(row, "import a.B;\n/** Doc. */\nclass Row { // why\n String a = \"//\"\n + \" b\";\n}");
        assertThat(Sources.below(dir).key()).isEqualTo(key);

        Files.writeString(row, "class Row { String a = \"// c\"; }");
        assertThat(Sources.below(dir).key()).isNotEqualTo(key);
    }
}
