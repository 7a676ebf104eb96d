package io.muster.it.matrix.compare;

import io.muster.it.matrix.Experience;
import io.muster.it.matrix.Experience.Reading;
import io.muster.it.matrix.Experiment;
import java.util.List;
import java.util.concurrent.CompletableFuture;

/** Compares two builds in one experiment. A rerun repeats both, because the earlier build may have escaped a harm by chance. */
record Comparison(Build earlier, Build later, Accepted accepted) {
    static final int RERUNS = 3;

    interface Build {
        /** Starts that run of the experiment, unless it has started before. The first run is 0. */
        CompletableFuture<Experience> run(Experiment experiment, int run);
    }

    /**
     * The differences of the first run.
     *
     * @param worse not accepted, and found again in each rerun
     * @param failedEarlier the rows that did not complete on the earlier build, and so were not compared
     */
    record Verdict(
            List<Difference> worse,
            List<Difference> accepted,
            List<Difference> notRecurring,
            List<String> failedEarlier) {}

    /** @param rows those to compare; all if it is empty */
    Verdict judge(Experiment experiment, List<String> rows) {
        List<Difference> found = differences(experiment, 0).join().stream()
                .filter(difference -> rows.isEmpty() || rows.contains(difference.row()))
                .toList();
        requireRows(later.run(experiment, 0).join(), rows);
        List<Difference> suspects = unaccepted(found);
        if (!suspects.isEmpty() && experiment.demand() == Experiment.Demand.NONE) {
            for (int run = 1; run <= RERUNS; run++) { // they only wait, so they do that side by side
                var unused = differences(experiment, run);
            }
        }
        List<Difference> worse = suspects;
        for (int run = 1; run <= RERUNS && !worse.isEmpty(); run++) {
            List<Difference> again = unaccepted(differences(experiment, run).join());
            worse = worse.stream().filter(each -> each.recursIn(again)).toList();
        }
        Experience first = earlier.run(experiment, 0).join();
        List<String> failedEarlier = rowsOf(first).stream()
                .filter(row -> !Difference.hasCompleted(first, row))
                .toList();
        return new Verdict(worse, without(found, suspects), without(suspects, worse), failedEarlier);
    }

    private CompletableFuture<List<Difference>> differences(Experiment experiment, int run) {
        return earlier.run(experiment, run)
                .thenCombine(later.run(experiment, run), (was, now) -> Difference.between(experiment.name(), was, now));
    }

    private static List<String> rowsOf(Experience experience) {
        return experience.readings().stream().map(Reading::row).distinct().toList();
    }

    private static void requireRows(Experience experience, List<String> rows) {
        List<String> known = rowsOf(experience);
        if (!known.containsAll(rows)) {
            throw new IllegalArgumentException("It lacks a row of " + rows + ". Choose from " + known + ".");
        }
    }

    private List<Difference> unaccepted(List<Difference> differences) {
        return differences.stream().filter(each -> !accepted.covers(each)).toList();
    }

    private static List<Difference> without(List<Difference> all, List<Difference> others) {
        return all.stream().filter(each -> !others.contains(each)).toList();
    }
}
