package io.muster.metadata.image;

import com.google.protobuf.ByteString;
import com.google.protobuf.TextFormat;
import io.muster.rpc.v1.JobState;
import io.muster.rpc.v1.JobState.Outcome;
import io.muster.text.OneLine;
import java.time.Duration;
import java.time.Instant;
import java.time.format.DateTimeParseException;
import java.util.List;
import java.util.Optional;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * What a periodic job knows of itself, and its text in the partition's checkpoint. The text begins with the <em>position</em> from which the
 * schedule continues. That is all that an operator writes, and a checkpoint from below format level 9 has. Otherwise the state and a mark follow:
 *
 * <pre>{@code DUE START END | schedule: "cron @daily" next_run_ms: 1772409600000 ... | muster job}</pre>
 *
 * @param since before the first run, when the job was first led
 * @param run when the last scheduled run was due, started and ended; or one time for all three; or empty
 * @param next when the next run is due: {@link Instant#MAX} for never, and null if that is not known
 * @param state what operators see. Its last run may be one that they have asked for, which leaves the position as it is.
 */
public record JobRecord(
        @Nullable Instant since,
        List<Instant> run,
        @Nullable Instant next,
        JobState state) {
    /** Of a job without a checkpoint. */
    public static final JobRecord NONE = new JobRecord(null, List.of(), null, JobState.getDefaultInstance());

    /** A job that is soon due again is failing after this many failures in a row. */
    public static final int FAILURES_MIN = 3;

    /** Health warns of a job after this many runs in a row were cut short. */
    public static final int CUTS_MIN = 3;

    /** A run that lasts this long is in no loop of repeats. It may be one that never ends. */
    public static final Duration STEADY_RUN = Duration.ofMinutes(10);

    private static final Duration SOON = Duration.ofMinutes(1);
    private static final Instant LATEST = Instant.parse("9999-01-01T00:00:00Z");
    private static final int TEXT_CHARS_MAX = 300;

    private static final String SINCE = "since ";
    private static final String SEPARATOR = " | ";
    private static final ByteString MARK = ByteString.copyFromUtf8(SEPARATOR + "muster job");
    private static final ByteString FAILING_MARK = ByteString.copyFromUtf8(SEPARATOR + "failing muster job");

    public JobRecord {
        run = List.copyOf(run);
    }

    /** True for a checkpoint with a state. Does not parse it. */
    public static boolean hasState(ByteString checkpoint) {
        return checkpoint.endsWith(MARK) || isFailing(checkpoint);
    }

    /** True for the checkpoint of a failing job. Does not parse it. */
    public static boolean isFailing(ByteString checkpoint) {
        return checkpoint.endsWith(FAILING_MARK);
    }

    /** Reads {@link #text} or {@link #position}. Empty for any other text. */
    public static Optional<JobRecord> parse(String text) {
        int stateFrom = text.indexOf(SEPARATOR);
        int markFrom = text.lastIndexOf(SEPARATOR);
        try {
            if (stateFrom < 0) {
                return parsePosition(text.strip());
            }
            if (stateFrom == markFrom || !hasState(ByteString.copyFromUtf8(text))) {
                return Optional.empty();
            }
            JobState.Builder saved = JobState.newBuilder();
            TextFormat.Parser.newBuilder()
                    .setAllowUnknownFields(true)
                    .build()
                    .merge(text.substring(stateFrom, markFrom).replaceFirst("\\|", ""), saved);
            JobState state = printable(saved.build());
            Instant next = state.getEnded()
                    ? Instant.MAX
                    : state.getNextRunMs() == 0 ? null : Instant.ofEpochMilli(state.getNextRunMs());
            return (stateFrom == 0 ? Optional.of(NONE) : parsePosition(text.substring(0, stateFrom)))
                    .map(position -> new JobRecord(position.since, position.run, next, state));
        } catch (DateTimeParseException | TextFormat.ParseException e) {
            return Optional.empty();
        }
    }

    private static Optional<JobRecord> parsePosition(String text) {
        if (text.startsWith(SINCE)) {
            return Optional.of(NONE.startedAt(Instant.parse(text.substring(SINCE.length()))));
        }
        List<Instant> times = Stream.of(text.split(" ", -1)).map(Instant::parse).toList();
        if (times.size() != 1 && times.size() != 3) {
            return Optional.empty();
        }
        long startMs = toMs(times.get(times.size() / 2));
        JobState state = JobState.newBuilder()
                .setLastStartMs(startMs)
                .setLastDurationMs(Math.max(0, toMs(times.getLast()) - startMs))
                .build();
        return Optional.of(new JobRecord(null, times, null, state));
    }

    /** A state from a checkpoint or from another node, with texts and times that are safe to show. */
    public static JobState printable(JobState state) {
        return state.toBuilder()
                .setSchedule(line(state.getSchedule()))
                .setZone(line(state.getZone()))
                .setError(line(state.getError()))
                .setAwaitedKey(line(state.getAwaitedKey()))
                .setNextRunMs(bounded(state.getNextRunMs()))
                .setRunningSinceMs(bounded(state.getRunningSinceMs()))
                .setLastStartMs(bounded(state.getLastStartMs()))
                .setLastSuccessMs(bounded(state.getLastSuccessMs()))
                .build();
    }

    private static String line(String text) {
        return OneLine.abbreviate(OneLine.of(text), TEXT_CHARS_MAX);
    }

    private static long bounded(long timeMs) {
        return toMs(Instant.ofEpochMilli(timeMs));
    }

    private static long toMs(Instant time) {
        return time.isBefore(Instant.EPOCH) ? 0 : (time.isAfter(LATEST) ? LATEST : time).toEpochMilli();
    }

    /** The checkpoint without the state; empty if there is nothing to continue from. */
    public String position() {
        return since != null
                ? SINCE + since
                : run.stream().map(Instant::toString).collect(Collectors.joining(" "));
    }

    /** The checkpoint with the state. */
    public String text() {
        String fields = TextFormat.printer()
                .emittingSingleLine(true)
                .escapingNonAscii(false)
                .printToString(state);
        return position() + SEPARATOR + fields.strip() + (state.getFailing() ? FAILING_MARK : MARK).toStringUtf8();
    }

    /** The start of the last scheduled run, or else {@link #since}. */
    public @Nullable Instant time() {
        return run.isEmpty() ? since : run.get(run.size() / 2);
    }

    /** The schedule begins anew. */
    public JobRecord startedAt(Instant time) {
        return new JobRecord(time, List.of(), null, state).withNext(null);
    }

    public JobRecord withRun(List<Instant> times) {
        return new JobRecord(null, times, next, state);
    }

    public JobRecord withNext(@Nullable Instant due) {
        boolean hasEnded = due != null && !due.isBefore(LATEST);
        return new JobRecord(
                since,
                run,
                due,
                state.toBuilder()
                        .setEnded(hasEnded)
                        .setNextRunMs(due == null || hasEnded ? 0 : toMs(due))
                        .build());
    }

    /** @param zone empty unless the schedule depends on the default one */
    public JobRecord withSchedule(String schedule, String zone) {
        return with(state.toBuilder().setSchedule(line(schedule)).setZone(zone));
    }

    /** True if {@link #next} was computed from this schedule. */
    public boolean hasSchedule(String schedule) {
        return state.getSchedule().equals(line(schedule));
    }

    /**
     * Adds the outcome of a run.
     *
     * @param failure its exception; null if it has succeeded
     * @param dueAgain null if that is not known
     */
    public JobRecord withOutcome(Instant start, Instant end, @Nullable String failure, @Nullable Instant dueAgain) {
        JobState.Builder ended = withTimes(start, end).clearCutShortRuns();
        if (failure == null) {
            return with(ended.setOutcome(Outcome.SUCCEEDED)
                    .setLastSuccessMs(toMs(end))
                    .clearError()
                    .clearFailures()
                    .clearFailing());
        }
        long failures = state.getFailures() + 1;
        boolean waitsLong = dueAgain != null && dueAgain.isAfter(end.plus(SOON));
        return with(ended.setOutcome(Outcome.FAILED)
                .setError(line(failure))
                .setFailures(failures)
                .setFailing(state.getFailing() || waitsLong || failures >= FAILURES_MIN));
    }

    /** Adds a run that Muster has cut short. A field says so, and not an outcome, because 0.6.0 cannot parse an unknown one. */
    public JobRecord withCut(Instant start, Instant end) {
        return with(withTimes(start, end).clearOutcome().setCutShortRuns(state.getCutShortRuns() + 1));
    }

    /** True if the last run is still to be repeated. */
    public boolean isCutShort() {
        return state.getCutShortRuns() > 0;
    }

    private JobState.Builder withTimes(Instant start, Instant end) {
        return state.toBuilder().setLastStartMs(toMs(start)).setLastDurationMs(toMs(end) - toMs(start));
    }

    private JobRecord with(JobState.Builder changed) {
        return new JobRecord(since, run, next, changed.build());
    }
}
