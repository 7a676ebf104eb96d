package io.muster.it.matrix.compare;

import io.muster.it.matrix.Measure;
import io.muster.text.SavedText;
import java.io.IOException;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.regex.Pattern;
import java.util.stream.Stream;

/** The accepted differences from one release. The header of {@link #FILE} describes the format. Immutable. */
final class Accepted {
    /** Relative to the module. */
    static final String FILE = "compatibility/accepted-differences.txt";

    private static final long ANY_AMOUNT = -1;

    private record Entry(Pattern cells, List<Measure> measures, long allowanceMs) {}

    private final List<Entry> entries = new ArrayList<>();

    /** @param commit the earlier release of the comparison */
    Accepted(List<String> lines, String commit) {
        boolean hasReason = false;
        for (int i = 0; i < lines.size(); i++) {
            String line = lines.get(i).strip();
            if (line.isEmpty() || line.startsWith("#")) {
                hasReason = !line.isEmpty();
                continue;
            }
            try {
                require(hasReason, "write its reason in a comment directly above it");
                add(line.split("\\s+", -1), commit);
            } catch (IllegalArgumentException e) {
                throw new IllegalArgumentException("Line " + (i + 1) + " of " + FILE + ": " + e.getMessage(), e);
            }
        }
    }

    static Accepted read(Path file, String commit) throws IOException {
        return new Accepted(SavedText.decode(SavedText.bytes(file)).lines().toList(), commit);
    }

    private void add(String[] fields, String commit) {
        require(fields.length == 4, "specify releases, cells, measures and an allowance");
        List<Measure> measures =
                Stream.of(fields[2].split(",", -1)).map(Measure::valueOf).toList();
        boolean isAny = fields[3].equals("any");
        require(isAny || fields[3].matches("\\+\\d{1,9}ms"), "the allowance must be 'any', or a time such as +500ms");
        require(isAny || measures.stream().allMatch(Measure::isTime), "the allowance of a harm must be 'any'");
        long allowanceMs = isAny ? ANY_AMOUNT : Long.parseLong(fields[3].replace("ms", ""));
        Entry entry = new Entry(Pattern.compile(fields[1]), measures, allowanceMs);
        require(fields[0].matches("[0-9a-f]{8}(,[0-9a-f]{8})*"), "name each release by eight digits of its commit");
        if (Stream.of(fields[0].split(",", -1)).anyMatch(commit::startsWith)) {
            entries.add(entry);
        }
    }

    private static void require(boolean holds, String advice) {
        if (!holds) {
            throw new IllegalArgumentException(advice);
        }
    }

    /** The allowances of all matching entries add up. */
    boolean covers(Difference difference) {
        List<Long> allowances = entries.stream()
                .filter(entry -> entry.cells().matcher(difference.cell()).matches())
                .filter(entry -> entry.measures().contains(difference.measure()))
                .map(Entry::allowanceMs)
                .toList();
        long totalMs = allowances.stream().mapToLong(Long::longValue).sum();
        return allowances.contains(ANY_AMOUNT) || !difference.isWorse(totalMs);
    }
}
