package io.muster.it.history;

import java.util.List;

/** The completed voter changes of a run. A run without one of each kind does not pass. */
public record VoterChangeCount(int added, int removed, int replaced) {
    /** Counts the changes between successive periods. */
    public static VoterChangeCount of(List<VoterPeriod> periods) {
        int added = 0;
        int removed = 0;
        for (int i = 1; i < periods.size(); i++) {
            int growth =
                    periods.get(i).voters().size() - periods.get(i - 1).voters().size();
            added += growth > 0 ? 1 : 0;
            removed += growth < 0 ? 1 : 0;
        }
        return new VoterChangeCount(added, removed, periods.size() - 1 - added - removed);
    }

    /** The problem if the run is too small; otherwise empty. */
    public List<Violation> check() {
        return added > 0 && removed > 0 && replaced > 0
                ? List.of()
                : List.of(new Violation(Rule.LARGE_ENOUGH, this + "; at least one of each is needed"));
    }

    @Override
    public String toString() {
        return "%d voter changes (%d added, %d removed, %d replaced)"
                .formatted(added + removed + replaced, added, removed, replaced);
    }
}
