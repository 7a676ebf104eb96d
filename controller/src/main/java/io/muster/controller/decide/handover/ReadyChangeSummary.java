package io.muster.controller.decide.handover;

import io.muster.controller.decide.Sentences;
import io.muster.metadata.image.PartitionState;
import io.muster.rpc.v1.ReadyChange;
import io.muster.text.OneLine;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;

/** Says in one sentence whom a leader has admitted and evicted, and why. Not thread-safe; lives for one decision. */
final class ReadyChangeSummary {
    private static final int CLAUSES_MAX = 10;
    private static final int NAMED = 3;
    private static final int REASON_CHARS_MAX = 200;

    private record Event(boolean isEviction, int follower, String reason) {}

    private static final class Partitions {
        private final List<String> named = new ArrayList<>();
        private int count;
    }

    private final int leader;
    private final Map<Event, Partitions> events = new LinkedHashMap<>();
    private int others;

    ReadyChangeSummary(int leader) {
        this.leader = leader;
    }

    void add(PartitionState state, ReadyChange change) {
        change.getEvictedList().forEach(each -> add(new Event(true, each.getBrokerId(), each.getReason()), state));
        change.getAdmittedList().forEach(each -> add(new Event(false, each.getBrokerId(), ""), state));
    }

    private void add(Event event, PartitionState state) {
        if (events.size() == CLAUSES_MAX && !events.containsKey(event)) {
            others++;
            return;
        }
        Partitions partitions = events.computeIfAbsent(event, unused -> new Partitions());
        if (partitions.count++ < NAMED) {
            partitions.named.add(state.name());
        }
    }

    @Override
    public String toString() {
        List<String> clauses = new ArrayList<>();
        events.forEach((event, partitions) -> clauses.add((event.isEviction()
                        ? "evicted broker " + event.follower() + " from"
                        : "admitted broker " + event.follower() + " to")
                + " the ready set of " + Sentences.some(partitions.named, partitions.count)
                + Sentences.because(OneLine.of(event.reason(), REASON_CHARS_MAX))));
        if (others > 0) {
            clauses.add("made " + Sentences.count(others, "more change"));
        }
        return "Broker " + leader + " "
                + (clauses.isEmpty() ? "withdrew an admission to a ready set" : String.join("; ", clauses));
    }
}
