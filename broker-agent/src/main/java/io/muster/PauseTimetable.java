package io.muster;

import io.muster.agent.Partition;
import io.muster.metadata.image.JobRecord;
import io.muster.text.Lengths;
import java.time.Duration;
import java.time.Instant;
import java.time.ZoneId;
import java.util.List;
import java.util.concurrent.TimeUnit;
import java.util.function.Function;

/** A fixed pause between two runs. The position is the end of the last successful one, so a new owner repeats a failed run. */
record PauseTimetable(Duration pause) implements Timetable {
    PauseTimetable {
        if (pause.isNegative() || pause.isZero()) {
            throw new IllegalArgumentException(
                    "The pause of a periodic job is " + pause + "; specify a positive duration.");
        }
        pause = Duration.ofNanos(TimeUnit.NANOSECONDS.convert(pause)); // a longer one would overflow a time
    }

    @Override
    public Duration retry() {
        return pause.compareTo(RETRY) < 0 ? pause : RETRY;
    }

    @Override
    public boolean isInterval() {
        return true;
    }

    @Override
    public boolean plansAtOnce() {
        return true;
    }

    @Override
    public boolean repeatsFailedRun() {
        return true;
    }

    /** Waits for the rest of the pause. A time in the future becomes the present, or every new owner would wait a whole pause again. */
    @Override
    public JobRecord resume(Partition partition, JobRecord stored, Instant now) {
        JobRecord record = stored.withSchedule("pause " + Lengths.compact(pause), "");
        if (stored.run().isEmpty()) {
            return record.withNext(now);
        }
        Instant last = stored.run().getLast();
        if (last.isAfter(now)) {
            return record.withRun(List.of(now)).withNext(now.plus(pause));
        }
        return record.withNext(last.plus(pause).isAfter(now) ? last.plus(pause) : now);
    }

    @Override
    public JobRecord plan(
            Partition partition, JobRecord record, boolean isPlanned, Function<String, ZoneId> zones, Instant now) {
        return record;
    }

    @Override
    public JobRecord afterRun(JobRecord record, Workloads.Run run) {
        return record.withNext(run.end().plus(pause));
    }

    /** An operator's run makes up for a failed one, and leaves the next time as it is. */
    @Override
    public JobRecord afterSuccess(JobRecord record) {
        Instant next = record.next();
        return next == null ? record : record.withRun(List.of(next.minus(pause)));
    }
}
