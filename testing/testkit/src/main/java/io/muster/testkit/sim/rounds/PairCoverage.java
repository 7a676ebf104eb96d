package io.muster.testkit.sim.rounds;

import io.muster.metadata.record.LogCodec;
import io.muster.testkit.sim.nemesis.FaultKind;
import io.muster.testkit.sim.node.SimSettings;
import io.muster.testkit.sim.work.SimFeature;
import java.io.PrintWriter;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.BitSet;
import java.util.Comparator;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.stream.Stream;

/** Which features, faults and commands have occurred in the same run. Immutable. */
public final class PairCoverage {
    private static final List<Enum<?>> ALL = Stream.<Enum<?>[]>of(
                    SimFeature.values(), FaultKind.values(), OperatorCommand.values())
            .flatMap(Arrays::stream)
            .filter(PairCoverage::canOccur)
            .toList();
    private static final Map<Pair, String> IMPOSSIBLE = Map.of(
            new Pair(label(SimFeature.COMBINED_VOTERS), label(SimFeature.DEDICATED_VOTERS)),
            "all voters of a simulated cluster have the same roles",
            new Pair(label(SimFeature.TRUSTED_PROOF_OF_DEATH), label(FaultKind.FORGED_DEATH)),
            "--proof-of-death always assumes that no proxy forges the proof");
    private static final int PRINTED_MAX = 20;

    public static final PairCoverage NONE = new PairCoverage(new BitSet());

    /** Two labels, such as "feature racks" and "fault restore". */
    public record Pair(String first, String second) {
        @Override
        public String toString() {
            return first + " + " + second;
        }
    }

    /** A square matrix over {@link #ALL}. */
    private final BitSet met;

    private PairCoverage(BitSet met) {
        this.met = met;
    }

    /** Without a level after that of the previous release, there is nothing to finalize. */
    private static boolean canOccur(Enum<?> value) {
        return SimSettings.PREVIOUS_LEVEL < LogCodec.NEWEST_LEVEL
                || (value != SimFeature.UNFINALIZED && value != OperatorCommand.FINALIZE_LEVEL);
    }

    /** With one more run. */
    public PairCoverage with(Set<Enum<?>> occurred) {
        BitSet next = (BitSet) met.clone();
        int[] indexes = occurred.stream()
                .filter(PairCoverage::canOccur)
                .mapToInt(ALL::indexOf)
                .toArray();
        for (int a : indexes) {
            for (int b : indexes) {
                next.set(a * ALL.size() + b);
            }
        }
        return new PairCoverage(next);
    }

    /** The number of pairs that can occur in one run. */
    public int possible() {
        return ALL.size() * (ALL.size() - 1) / 2 - IMPOSSIBLE.size();
    }

    /** The pairs that cannot, each with the reason. */
    public Map<Pair, String> impossible() {
        Map<Pair, String> sorted = new TreeMap<>(Comparator.comparing(Pair::toString));
        sorted.putAll(IMPOSSIBLE);
        return sorted;
    }

    /** The possible pairs that no run has had. */
    public List<Pair> neverMet() {
        List<Pair> pairs = new ArrayList<>();
        for (int a = 0; a < ALL.size(); a++) {
            for (int b = a + 1; b < ALL.size(); b++) {
                if (!met.get(a * ALL.size() + b)) {
                    pairs.add(new Pair(label(ALL.get(a)), label(ALL.get(b))));
                }
            }
        }
        pairs.removeAll(IMPOSSIBLE.keySet());
        return pairs;
    }

    public void print(PrintWriter out) {
        List<Pair> neverMet = neverMet();
        SimulationSummary.row(out, "pairs that met", possible() - neverMet.size());
        SimulationSummary.row(out, "pairs that never met", neverMet.size());
        neverMet.stream().limit(PRINTED_MAX).forEach(pair -> out.println("  " + pair));
        if (neverMet.size() > PRINTED_MAX) {
            out.println("  and " + (neverMet.size() - PRINTED_MAX) + " more; -o json lists all");
        }
        SimulationSummary.row(out, "pairs that cannot meet", IMPOSSIBLE.size());
        impossible().forEach((pair, reason) -> out.println("  " + pair + ": " + reason));
    }

    public static String label(Enum<?> value) {
        String kind = value instanceof SimFeature ? "feature " : value instanceof FaultKind ? "fault " : "command ";
        return kind + value.name().toLowerCase(Locale.ROOT).replace('_', ' ');
    }
}
