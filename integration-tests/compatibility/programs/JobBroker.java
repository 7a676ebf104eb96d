import io.muster.InternalBuilder;
import io.muster.Muster;
import io.muster.Workloads;
import io.muster.agent.Ownership;
import io.muster.agent.Workload;
import io.muster.agent.work.ScheduleKind;
import java.nio.file.Path;
import java.time.Duration;
import java.time.Instant;
import java.time.ZoneId;
import java.util.Map;
import java.util.concurrent.Executors;
import java.util.concurrent.ScheduledExecutorService;

/**
 * A member with every reserved tag, for write-fixtures.sh. Its job "report" succeeds and "sync" fails. "sweep" has a derived name and a calendar
 * in the default zone, like a method that Spring schedules. None is due again for a century. It does not list its stored partitions.
 */
public class JobBroker implements Workload {
    private static final Duration CENTURY = Duration.ofDays(36_500);

    private static class Calendar implements Workloads.Schedule, ScheduleKind.Cron {
        @Override
        public String describe() {
            return "cron once a century";
        }

        @Override
        public boolean lacksZone() {
            return true;
        }

        @Override
        public Instant next(Instant due, Instant start, Instant end, ZoneId zone) {
            return due.atZone(zone).toLocalDate().plusYears(100).atStartOfDay(zone).toInstant();
        }

        @Override
        public Instant next(Workloads.Run last) {
            return next(last.due(), last.start(), last.end(), ZoneId.systemDefault());
        }
    }

    public static void main(String[] args) throws Exception {
        ScheduledExecutorService threads = Executors.newScheduledThreadPool(1);
        Workloads.Schedule atOnce = new Workloads.Schedule() {
            @Override
            public Instant first(Instant since) {
                return since;
            }

            @Override
            public Instant next(Workloads.Run last) {
                return last.due().plus(CENTURY);
            }
        };
        Muster.Builder member = Muster.builder(Path.of(args[0]))
                .handles("scratch")
                .singleton("report", Workloads.periodicWithCheckpoint(threads, CENTURY, owner -> {}))
                .singleton("sweep", Workloads.periodicWithCheckpoint(threads, new Calendar(), owner -> {}))
                .singleton("sync", Workloads.periodicWithCheckpoint(threads, atOnce, owner -> {
                    throw new IllegalStateException("the warehouse is closed");
                }));
        InternalBuilder.deriveNames(member, "shop", Map.of("sweep", "shop.Sweeper"));
        member.join(new JobBroker()).awaitExit();
    }

    @Override
    public void lead(Ownership ownership) {}

    @Override
    public void release(Ownership ownership, Duration timeLeft) {}
}
