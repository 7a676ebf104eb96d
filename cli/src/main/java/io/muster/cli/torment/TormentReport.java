package io.muster.cli.torment;

import io.muster.cli.output.ExitCodes;
import io.muster.cli.output.Narrator;
import io.muster.cli.output.Table;
import io.muster.cli.output.Times;
import io.muster.testkit.witness.JournalGap;
import io.muster.testkit.witness.JournalTotals;
import java.util.ArrayList;
import java.util.EnumMap;
import java.util.List;
import java.util.Map;

/** The faults that were made, what followed from them, and the verdict. Used by one thread. */
final class TormentReport {
    private record Row(FaultKind kind, int times, long longestGapMs) {
        Row and(Row other) {
            return new Row(kind, times + other.times, Math.max(longestGapMs, other.longestGapMs));
        }
    }

    private final TormentSettings settings;
    private final Map<FaultKind, Row> rows = new EnumMap<>(FaultKind.class);
    /** What is wrong apart from stale effects. */
    private final List<String> problems = new ArrayList<>();

    TormentReport(TormentSettings settings) {
        this.settings = settings;
        settings.faults().forEach(kind -> rows.put(kind, new Row(kind, 0, 0)));
    }

    void add(FaultKind kind, long longestGapMs) {
        rows.merge(kind, new Row(kind, 1, longestGapMs), Row::and);
    }

    /** True if nobody acted for longer than is allowed. */
    boolean isTooLong(JournalGap gap) {
        return gap.nanos() > settings.gapMax().toNanos();
    }

    void problem(String sentence) {
        problems.add(sentence);
    }

    /** Prints all, and returns the exit code. */
    int print(JournalTotals totals, Narrator narrator) {
        narrator.blank();
        new Table<Row>()
                .text("FAULT", row -> row.kind().label())
                .number("TIMES", Row::times)
                .number("LONGEST WITHOUT AN OWNER", row -> row.times() == 0 ? "" : Times.seconds(row.longestGapMs()))
                .print(narrator.writer(), rows.values());
        narrator.blank();
        int faults = rows.values().stream().mapToInt(Row::times).sum();
        narrator.say(totals.effects() + " effects, " + totals.changesOfOwner() + " changes of owner, " + faults
                + " faults, seed " + settings.seed());
        if (totals.late() > 0) {
            narrator.say(totals.late()
                    + " effects started within the lease but completed after the next owner's first effect. A lease cannot "
                    + "prevent this; if it is harmful, see 'Token row' in docs/recipes.md");
        }
        if (totals.unreadable() > 0) {
            narrator.say(totals.unreadable() + " journal lines were malformed. Append each line with a single write");
        }
        if (faults > 0 && totals.changesOfOwner() == 0) {
            problem(
                    "No partition's epoch increased, so this run is inconclusive. Does the program write Ownership.epoch() to "
                            + "the journal?");
        }
        problems.forEach(narrator::say);
        if (totals.stale() > 0) {
            narrator.say("FAILED: " + totals.stale() + " effects came from a former owner. "
                    + (settings.isFenced()
                            ? "Let the storage compare Ownership.epoch() on every write: see 'Token row' in docs/recipes.md"
                            : "Run every action that requires ownership inside Ownership.guard: see docs/recipes.md"));
            return ExitCodes.FAILED;
        }
        if (!problems.isEmpty()) {
            narrator.say("FAILED: no partition had two owners, but other checks failed: see above");
            return ExitCodes.UNHEALTHY;
        }
        narrator.say("PASSED: no partition had two owners, and the cluster recovered after each fault");
        return ExitCodes.OK;
    }
}
