package demo;

import java.time.Duration;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.stream.Collectors;

/** The messages that the brokers of one pair have acknowledged, and the checks on them. Thread-safe. */
final class Ledger {
    /** The times are the producer's {@link System#nanoTime}. The broker acknowledged at some instant between them. */
    record Entry(String id, int broker, int connection, long sentNs, long acknowledgedNs) {}

    /** On one connection, the broker acknowledged at or before the start, and again at or after the end. */
    private record Period(int broker, long startNs, long endNs) {
        boolean overlaps(Period other) {
            return startNs - other.endNs < 0 && other.startNs - endNs < 0;
        }
    }

    private final List<Entry> entries = new ArrayList<>();

    synchronized void add(Entry entry) {
        entries.add(entry);
    }

    synchronized long count(int broker) {
        return entries.stream().filter(entry -> entry.broker() == broker).count();
    }

    synchronized Set<String> ids() {
        return entries.stream().map(Entry::id).collect(Collectors.toSet());
    }

    /** The longest time between two acknowledgements, of either broker, that ended after that instant. */
    synchronized Duration longestWaitSince(long startNs) {
        long longestNs = 0;
        for (int i = 1; i < entries.size(); i++) {
            long endNs = entries.get(i).acknowledgedNs();
            if (endNs - startNs > 0) {
                longestNs = Math.max(longestNs, endNs - entries.get(i - 1).acknowledgedNs());
            }
        }
        return Duration.ofNanos(longestNs);
    }

    /** @param acknowledged the {@link #ids} from before {@code stored} was read */
    synchronized List<String> problems(Set<String> acknowledged, Set<String> stored) {
        List<String> problems = new ArrayList<>();
        List<String> lost = acknowledged.stream()
                .filter(id -> !stored.contains(id))
                .sorted()
                .toList();
        if (!lost.isEmpty()) {
            problems.add("Acknowledged messages are lost: " + lost.size() + ", such as " + lost.get(0) + ".");
        }
        List<Period> periods = periods();
        for (Period one : periods) {
            for (Period other : periods) {
                if (one.broker() < other.broker() && one.overlaps(other)) {
                    problems.add(
                            "The brokers " + one.broker() + " and " + other.broker() + " acknowledged in one period.");
                }
            }
        }
        return problems;
    }

    /** A broker closes its connections when it becomes passive, so each connection belongs to one activation. */
    private List<Period> periods() {
        Map<List<Integer>, Period> periods = new LinkedHashMap<>();
        for (Entry entry : entries) {
            periods.merge(
                    List.of(entry.broker(), entry.connection()),
                    new Period(entry.broker(), entry.acknowledgedNs(), entry.sentNs()),
                    (first, last) -> new Period(first.broker(), first.startNs(), last.endNs()));
        }
        return List.copyOf(periods.values());
    }
}
