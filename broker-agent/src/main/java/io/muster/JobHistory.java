package io.muster;

import io.muster.Workloads.Run;
import io.muster.Workloads.Schedule;
import java.time.Instant;
import java.time.format.DateTimeParseException;
import java.util.List;
import java.util.Optional;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * What a {@link Schedule} continues from.
 *
 * @param time the start of the last run; before the first one, the time at which the job was first led
 * @param last null before the first run
 */
record JobHistory(Instant time, @Nullable Run last) {
    private static final String SINCE = "since ";

    static JobHistory since(Instant time) {
        return new JobHistory(time, null);
    }

    static JobHistory of(Run last) {
        return new JobHistory(last.start(), last);
    }

    /** Reads {@link #text}, or a single time as an operator or a {@link PauseTimetable} writes it. Empty for any other text. */
    static Optional<JobHistory> parse(String text) {
        try {
            if (text.startsWith(SINCE)) {
                return Optional.of(since(Instant.parse(text.substring(SINCE.length()))));
            }
            List<Instant> times =
                    Stream.of(text.strip().split(" ", -1)).map(Instant::parse).toList();
            return switch (times.size()) {
                case 1 -> Optional.of(of(new Run(times.get(0), times.get(0), times.get(0))));
                case 3 -> Optional.of(of(new Run(times.get(0), times.get(1), times.get(2))));
                default -> Optional.empty();
            };
        } catch (DateTimeParseException e) {
            return Optional.empty();
        }
    }

    String text() {
        return last == null ? SINCE + time : last.due() + " " + last.start() + " " + last.end();
    }

    /** {@link Instant#MAX} if the schedule has ended. */
    Instant next(Schedule schedule) {
        Instant next = last == null ? schedule.first(time) : schedule.next(last);
        return next == null ? Instant.MAX : next;
    }
}
