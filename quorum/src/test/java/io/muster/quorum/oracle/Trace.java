package io.muster.quorum.oracle;

import java.time.LocalTime;
import java.time.ZoneId;
import java.time.temporal.ChronoUnit;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Deque;
import java.util.List;
import java.util.Optional;
import org.jspecify.annotations.Nullable;

/** The latest events of a round. It ends at the first violation. Thread-safe. */
final class Trace {
    private static final int EVENTS_MAX = 50_000;

    private final Deque<String> events = new ArrayDeque<>();
    private final List<String> details = new ArrayList<>();
    private @Nullable Violation violation;

    /** The rules whose violation fails a round. */
    enum Rule {
        /** A term has at most one leader, and a majority has elected it. */
        ELECTION_SAFETY,
        /** A voter votes once in a term, and its term never falls. */
        ONE_VOTE,
        /** A voter acknowledges only what it holds, and votes in no later term for a log that ends before that. */
        ACKNOWLEDGEMENT_BINDS,
        /** Entries with the same term and index have the same content and the same predecessor. */
        LOG_MATCHING,
        /** An entry is applied only after a majority has acknowledged it, or a later one, in the term of that entry. */
        MAJORITY_COMMITS,
        /** A leader has the entries that were committed in earlier terms, and no voter truncates those. */
        LEADER_COMPLETENESS,
        /** All voters apply the same entry at an index. */
        STATE_MACHINE_SAFETY,
        /** Each acknowledged write is in the final state of each voter. */
        DURABILITY,
        /** No voter fails, except by its removal. */
        NO_FAILURE,
        /** After the last fault, a write commits and all voters reach the same state. */
        CONVERGENCE
    }

    record Violation(Rule rule, String description) {}

    synchronized void add(String event) {
        if (violation == null) {
            if (events.size() == EVENTS_MAX) {
                events.removeFirst();
            }
            events.add(LocalTime.now(ZoneId.systemDefault()).truncatedTo(ChronoUnit.MILLIS) + " " + event);
        }
    }

    /** Adds text that is too long for the console, such as a stack trace. */
    synchronized void addDetail(String text) {
        details.add(text);
    }

    synchronized List<String> details() {
        return List.copyOf(details);
    }

    synchronized void fail(Rule rule, String description) {
        if (violation == null) {
            add("VIOLATION of " + rule + ": " + description);
            violation = new Violation(rule, description);
        }
    }

    synchronized Optional<Violation> violation() {
        return Optional.ofNullable(violation);
    }

    synchronized List<String> events() {
        return List.copyOf(events);
    }
}
