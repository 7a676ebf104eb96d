package io.muster.it.matrix.compare;

import io.muster.it.matrix.Experience;
import io.muster.it.matrix.Experience.Reading;
import io.muster.it.matrix.Measure;
import java.util.List;
import java.util.Locale;

/** One measure of one cell, on the earlier and the later build. */
record Difference(String experiment, String row, Measure measure, long earlier, long later, String example) {
    private static final long MARGIN_MS = 5_000;

    /**
     * The measures that are worse on the later build. A row that either build lacks is left out. So is an event or a row that did not complete on
     * the earlier build, because it was spared the rest of the event.
     */
    static List<Difference> between(String experiment, Experience earlier, Experience later) {
        return later.readings().stream()
                .filter(now -> hasCompleted(earlier, Experience.ALL) && hasCompleted(earlier, now.row()))
                .flatMap(now -> earlier.find(now.row(), now.measure()).stream().map(was -> of(experiment, was, now)))
                .filter(difference -> difference.isWorse(0))
                .toList();
    }

    static boolean hasCompleted(Experience experience, String row) {
        return experience.find(row, Measure.INCOMPLETE).stream().allMatch(reading -> reading.value() == 0);
    }

    private static Difference of(String experiment, Reading was, Reading now) {
        return new Difference(experiment, now.row(), now.measure(), was.value(), now.value(), now.example());
    }

    String cell() {
        return experiment + "/" + row;
    }

    /** A harm is worse if it is new. A time is worse if, less {@code allowanceMs}, it is over twice as long plus 5 s. */
    boolean isWorse(long allowanceMs) {
        return measure.isTime() ? later - allowanceMs > 2 * earlier + MARGIN_MS : earlier == 0 && later > 0;
    }

    boolean recursIn(List<Difference> rerun) {
        return rerun.stream().anyMatch(other -> other.cell().equals(cell()) && other.measure == measure);
    }

    String describe() {
        String values = measure.isTime()
                ? String.format(Locale.ROOT, "%.1f s -> %.1f s", earlier / 1e3, later / 1e3)
                : earlier + " -> " + later;
        return cell() + " " + measure + ": " + values + (example.isEmpty() ? "" : " (" + example + ")");
    }
}
