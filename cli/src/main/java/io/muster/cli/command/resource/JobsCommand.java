package io.muster.cli.command.resource;

import io.muster.cli.command.ChangeCommand;
import io.muster.cli.command.GroupCommand;
import io.muster.cli.command.Listing;
import io.muster.cli.command.ReadCommand;
import io.muster.cli.output.Table;
import io.muster.cli.output.Times;
import io.muster.client.MusterAdmin;
import io.muster.rpc.v1.ChangeReply;
import io.muster.rpc.v1.JobInfo;
import io.muster.rpc.v1.JobState;
import io.muster.rpc.v1.ListJobsReply;
import io.muster.rpc.v1.ListJobsRequest;
import io.muster.rpc.v1.RunJobRequest;
import java.io.PrintWriter;
import java.util.Locale;
import java.util.concurrent.CompletionStage;
import picocli.CommandLine.Command;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;

/** {@code muster jobs}. */
@Command(
        description = "List the scheduled methods and other periodic jobs, or run one now.",
        subcommands = {JobsCommand.ListSome.class, JobsCommand.Run.class})
public final class JobsCommand extends GroupCommand {
    @Command(name = "list", description = "List jobs with their schedule, node, last run and next run.")
    static final class ListSome extends ReadCommand<ListJobsReply> implements Listing {
        /** The clocks of this machine and of the owner may differ. */
        private static final long OVERDUE_AFTER_MS = 60_000;

        @Parameters(paramLabel = "NAME", arity = "0..1", description = "Only the jobs of this resource.")
        private String resource = "";

        @Option(names = "--failing", description = "Only the jobs that 'muster health' warns about.")
        private boolean isFailing;

        @Override
        protected CompletionStage<ListJobsReply> ask(MusterAdmin admin) {
            return admin.listJobs(ListJobsRequest.newBuilder()
                    .setResource(resource)
                    .setFailing(isFailing)
                    .build());
        }

        @Override
        protected void print(ListJobsReply reply, PrintWriter out) {
            long nowMs = System.currentTimeMillis();
            new Table<JobInfo>()
                    .text("JOB", job -> job.getResource() + "/" + job.getPartition())
                    .text("SCHEDULE", job -> schedule(job.getState()))
                    .number("NODE", job -> job.getOwner() < 0 ? "" : job.getOwner())
                    .text("STATE", job -> activity(job, nowMs))
                    .text(
                            "LAST RUN",
                            job -> job.getIsLastRunLost()
                                    ? "unknown"
                                    : time(job.getState().getLastStartMs()))
                    .number("DURATION", job -> duration(job.getState()))
                    .text("OUTCOME", job -> job.getIsLastRunLost() ? "unknown" : outcome(job.getState()))
                    .text("NEXT RUN", job -> next(job))
                    .wide("LAST SUCCESS", job -> time(job.getState().getLastSuccessMs()))
                    .wide("FAILURES", job -> job.getState().getFailures())
                    .text("ERROR", job -> job.getState().getError())
                    .print(out, reply.getJobsList());
        }

        private static String outcome(JobState state) {
            if (state.getCutShortRuns() > 0) {
                return "cut short" + (state.getCutShortRuns() > 1 ? " " + state.getCutShortRuns() + " times" : "");
            }
            return state.getLastStartMs() == 0 ? "" : word(state.getOutcome());
        }

        private static String schedule(JobState state) {
            return state.getSchedule() + (state.getZone().isEmpty() ? "" : " (" + state.getZone() + ")");
        }

        private static String activity(JobInfo job, long nowMs) {
            JobState state = job.getState();
            if (job.getActivity() == JobInfo.Activity.RUNNING) {
                return "running for " + Times.age(state.getRunningSinceMs(), nowMs);
            }
            boolean isOverdue = job.getActivity() == JobInfo.Activity.IDLE
                    && state.getNextRunMs() > 0
                    && nowMs - state.getNextRunMs() > OVERDUE_AFTER_MS;
            return isOverdue ? "overdue" : word(job.getActivity());
        }

        private static String duration(JobState state) {
            long ms = state.getLastDurationMs();
            return state.getLastStartMs() == 0 ? "" : ms < 60_000 ? Times.seconds(ms) : Times.age(0, ms);
        }

        /** During a scheduled run, the next one is not planned yet. */
        private static String next(JobInfo job) {
            JobState state = job.getState();
            if (state.getEnded()) {
                return "never";
            }
            return state.getNextRunMs() <= state.getRunningSinceMs()
                    ? ""
                    : time(state.getNextRunMs()) + (state.getIsDueOnMove() ? ", or when it moves" : "");
        }

        private static String time(long ms) {
            return ms == 0 ? "" : Times.toTheSecond(ms);
        }

        private static String word(Enum<?> value) {
            return value.name().toLowerCase(Locale.ROOT);
        }
    }

    @Command(
            name = "run",
            description = {
                "Run a job once now on its owner, after any run in progress. Its schedule does not change.",
                "Returns when the owner has accepted the request; 'muster jobs list' shows the outcome."
            })
    static final class Run extends ChangeCommand {
        @Parameters(
                paramLabel = "NAME[/PARTITION]",
                converter = PartitionChoice.Converter.class,
                description = "The job's resource for all its partitions, or one partition, as in billing/3.")
        private PartitionChoice target = PartitionChoice.NONE;

        @Override
        protected CompletionStage<ChangeReply> ask(MusterAdmin admin) {
            RunJobRequest.Builder request =
                    RunJobRequest.newBuilder().setResource(target.resource()).setOptions(change.toOptions());
            target.partition().ifPresent(request::setPartition);
            return admin.runJob(request.build());
        }
    }
}
