package io.muster.testkit.witness;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.muster.error.MusterException;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.util.List;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

class WitnessJournalTest {
    @TempDir
    Path dir;

    private final long start = System.nanoTime();
    private Path file;
    private WitnessJournal journal;

    @BeforeEach
    void open() {
        file = dir.resolve("journal");
        journal = WitnessJournal.open(file, false);
    }

    @AfterEach
    void close() {
        journal.close();
    }

    private String line(int node, int partition, long epoch, long afterNanos) {
        return node + " orders/" + partition + " " + epoch + " " + (start + afterNanos) + " invoice 17\n";
    }

    private void append(String... lines) throws IOException {
        Files.writeString(file, String.join("", lines), StandardOpenOption.CREATE, StandardOpenOption.APPEND);
    }

    @Test
    void ownersThatFollowOneAnotherAreFine() throws IOException {
        append(line(1, 3, 40, 0), line(1, 4, 41, 10), line(1, 3, 40, 100));
        assertThat(journal.read()).isEmpty();
        append(line(2, 3, 57, 900), line(2, 3, 57, 950));
        assertThat(journal.read()).isEmpty();

        assertThat(journal.totals()).isEqualTo(new JournalTotals(5, 1, 0, 0, 0));
        assertThat(journal.servedSince("orders", start)).isEqualTo(2);
        assertThat(journal.servedSince("orders", start + 11)).isEqualTo(1);
        assertThat(journal.servedSince("invoices", start)).isZero();
        assertThat(journal.takeLongestGap()).hasValueSatisfying(gap -> {
            assertThat(gap.nanos()).isEqualTo(800);
            assertThat(gap.partition()).hasToString("orders/3");
            assertThat(gap.after()).startsWith("2 orders/3 57 ");
        });
        assertThat(journal.takeLongestGap()).isEmpty();
    }

    @Test
    void aFormerOwnerThatBeginsAnEffectIsProvedByTwoLines() throws IOException {
        append(line(1, 3, 40, 0), line(2, 3, 57, 1_000_000), line(2, 3, 57, 2_000_000), line(1, 3, 40, 3_000_000));

        assertThat(journal.read()).singleElement().satisfies(stale -> {
            assertThat(stale.sentence())
                    .isEqualTo("orders/3: node 1 acted with epoch 40 2.0 ms after node 2 had acted with epoch 57");
            assertThat(stale.owner()).startsWith("2 orders/3 57 ").contains("" + (start + 1_000_000));
            assertThat(stale.former()).startsWith("1 orders/3 40 ");
        });
        assertThat(journal.read()).as("each is told once").isEmpty();
        assertThat(journal.totals().stale()).isEqualTo(1);
    }

    @Test
    void aLateEffectThatBeganInTimeIsStaleOnlyIfTheStorageComparesEpochs() throws IOException {
        try (WitnessJournal fenced = WitnessJournal.open(file, true)) {
            append(line(1, 3, 40, 0), line(2, 3, 57, 1_000), line(1, 3, 40, 500));

            assertThat(journal.read()).isEmpty();
            assertThat(journal.totals()).isEqualTo(new JournalTotals(3, 1, 0, 1, 0));
            assertThat(fenced.read())
                    .singleElement()
                    .satisfies(stale -> assertThat(stale.sentence())
                            .isEqualTo("orders/3: node 1 acted with epoch 40 after node 2 had acted with epoch 57"));
        }
    }

    @Test
    void aFencedOwnerMayActUntilTheStorageHasSeenTheNext() throws IOException {
        try (WitnessJournal fenced = WitnessJournal.open(file, true)) {
            append(line(1, 3, 40, 0), line(1, 3, 40, 2_000), line(2, 3, 57, 1_000));

            assertThat(fenced.read()).isEmpty();
            assertThat(journal.read()).hasSize(1);
        }
    }

    @Test
    void anUnfinishedLineIsReadWhenItIsWhole() throws IOException {
        String line = line(1, 3, 40, 0);
        append(line.substring(0, 9));
        assertThat(journal.read()).isEmpty();
        assertThat(journal.totals().effects()).isZero();
        append(line.substring(9));
        journal.read();
        assertThat(journal.totals().effects()).isEqualTo(1);
    }

    @Test
    void linesOfAnEarlierRunAreIgnored() throws IOException {
        append(line(1, 3, 40, 0));
        try (WitnessJournal later = WitnessJournal.open(file, false)) {
            append(line(1, 3, 7, 0));
            assertThat(later.read()).isEmpty();
            assertThat(later.totals().effects()).isEqualTo(1);
        }
    }

    @ParameterizedTest
    @ValueSource(strings = {"invoice 17", "", "1 orders 40 5", "one orders/3 40 5", "1 orders/3 40", "1 orders/3 -1 5"})
    void aProgramThatWritesSomethingElseIsTold(String line) throws IOException {
        append(line + "\n");

        assertThatThrownBy(journal::read)
                .isInstanceOf(MusterException.class)
                .hasMessageContainingAll(
                        "'" + line + "' is not 'NODE RESOURCE/PARTITION EPOCH NANOTIME'", "testkit.md");
    }

    @Test
    void aTimeOfAnotherClockIsRefused() throws IOException {
        append("1 orders/3 40 " + (start - 4_000_000_000_000L) + "\n");

        assertThatThrownBy(journal::read).hasMessageContaining("not from System.nanoTime()");
    }

    @Test
    void halfALineOfAKilledProcessIsOnlyCounted() throws IOException {
        append(line(1, 3, 40, 0), "1 orders/3 4", line(2, 3, 57, 900), line(2, 3, 57, 950));

        assertThat(journal.read()).isEmpty();
        assertThat(journal.totals()).isEqualTo(new JournalTotals(2, 1, 0, 0, 1));
    }

    @Test
    void aJournalThatIsWrittenAnewIsRefused() throws IOException {
        append(line(1, 3, 40, 0), line(1, 3, 40, 5));
        journal.read();
        Files.writeString(file, line(1, 3, 40, 9));

        assertThatThrownBy(journal::read).hasMessageContainingAll("became shorter", "appending");
    }

    @Test
    void aDirectoryThatThereIsNotIsNamed() {
        assertThatThrownBy(() -> WitnessJournal.open(dir.resolve("no/journal"), false))
                .isInstanceOf(MusterException.class)
                .hasMessageContaining("no/journal");
        assertThat(List.of(dir.toFile().list())).containsExactly("journal");
    }
}
