package io.muster.it.history;

import java.util.List;

/**
 * How much happened to durable data in a run. A run without writes, copies or drops cannot lose data, so it does not pass.
 *
 * @param writes acknowledged writes
 * @param copies calls of {@code prepare} that copied the leader's data
 * @param drops copies that Muster told the application to delete
 */
public record DataSize(long writes, long copies, long drops) {
    private static final DataSize MIN = new DataSize(200, 20, 10);

    /** Counts the events of a run. */
    public static DataSize of(List<DataEvent> events) {
        return new DataSize(
                count(events, DataEvent.Kind.ACKNOWLEDGED),
                count(events, DataEvent.Kind.COPIED),
                count(events, DataEvent.Kind.DROPPED));
    }

    private static long count(List<DataEvent> events, DataEvent.Kind kind) {
        return events.stream().filter(event -> event.kind() == kind).count();
    }

    public boolean isEnough() {
        return writes >= MIN.writes && copies >= MIN.copies && drops >= MIN.drops;
    }

    /** The problem if the run is too small; otherwise empty. */
    public List<Violation> check() {
        return isEnough()
                ? List.of()
                : List.of(new Violation(Rule.LARGE_ENOUGH, this + "; at least " + MIN + " are needed"));
    }

    @Override
    public String toString() {
        return writes + " acknowledged writes, " + copies + " copies and " + drops + " drops";
    }
}
