package io.muster.controller.observed;

import com.google.common.collect.Streams;
import io.muster.controller.observed.ReportedJobs.Entry;
import io.muster.controller.placement.election.Dormancy;
import io.muster.metadata.image.Checkpoint;
import io.muster.metadata.image.JobRecord;
import io.muster.metadata.image.MetadataImage;
import io.muster.metadata.image.PartitionState;
import io.muster.metadata.image.broker.Singleton;
import io.muster.metadata.image.resource.Resource;
import io.muster.rpc.v1.JobInfo;
import io.muster.rpc.v1.JobInfo.Activity;
import io.muster.rpc.v1.JobState;
import io.muster.rpc.v1.PartitionStatus.Service;
import java.util.Comparator;
import java.util.List;
import java.util.Optional;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;
import org.roaringbitmap.RoaringBitmap;

/**
 * The periodic jobs of an {@link Observation}. The owner's report says how a job is. Until that arrives, and while there is no owner, the
 * checkpoint and the previous owner's report do. Thread-safe.
 */
public final class ObservedJobs {
    private final Observation observation;
    private final MetadataImage image;
    private final ReportedJobs reports;
    private @Nullable RoaringBitmap failingSlots;

    ObservedJobs(Observation observation, ReportedJobs reports) {
        this.observation = observation;
        this.image = observation.image();
        this.reports = reports;
    }

    /** The partitions of the resource that have a job, ascending, with a number above {@code after}. */
    public Stream<PartitionState> of(Resource resource, int after) {
        RoaringBitmap numbers = new RoaringBitmap();
        reports.of(resource).keySet().forEach(numbers::add);
        image.checkpoints().partitionsOf(resource).forEach(numbers::add);
        if (resource.hasJobs()) {
            numbers.add(0L, resource.partitions());
        }
        return numbers.stream()
                .filter(number -> number > after)
                .boxed()
                .flatMap(number -> image.partition(resource.id(), number).stream())
                .filter(this::isJob);
    }

    public boolean isJob(PartitionState state) {
        Entry entry = reports.of(state);
        Optional<Checkpoint> saved = image.checkpoints().at(state.slot());
        if (entry != null
                || image.resource(state.resource().id())
                        .filter(Resource::hasJobs)
                        .isPresent()
                || saved.filter(each -> JobRecord.hasState(each.value())).isPresent()) {
            return isCurrent(entry, state) || !hasReportedAll(state); // a release may replace a job with other work
        }
        // A single time may be the cursor of other work, which must not be shown.
        return Singleton.is(state.resource())
                && !hasReportedAll(state)
                && saved.flatMap(each -> JobRecord.parse(each.value().toStringUtf8()))
                        .filter(record -> record.run().size() != 1)
                        .isPresent();
    }

    /** The ids of the resources that are recorded as running jobs, although all their partitions are served without one. Drops their old reports. */
    public List<Long> takeFormerResources() {
        List<Resource> former = Streams.stream(image.resources())
                .filter(Resource::hasJobs)
                .filter(resource -> IntStream.range(0, resource.partitions())
                        .noneMatch(number -> isJob(image.partitionAt(resource.slotOf(number)))))
                .toList();
        former.forEach(reports::forget);
        return former.stream().map(Resource::id).toList();
    }

    private static boolean isCurrent(@Nullable Entry entry, PartitionState state) {
        return entry != null && entry.leaderEpoch() == state.leaderEpoch() && state.owner() != PartitionState.NONE;
    }

    private boolean hasReportedAll(PartitionState state) {
        return observation.service(state) == Service.SERVED && !reports.isIncomplete(state.leader());
    }

    private Optional<JobState> savedState(PartitionState state) {
        return image.checkpoints()
                .at(state.slot())
                .flatMap(saved -> JobRecord.parse(saved.value().toStringUtf8()))
                .map(JobRecord::state);
    }

    /** The key whose worker has outlasted the release of the partition; empty if there is none. */
    public String awaitedKey(PartitionState state) {
        Entry entry = reports.of(state);
        return entry != null && isCurrent(entry, state) ? entry.state().getAwaitedKey() : "";
    }

    public Activity activity(PartitionState state) {
        Entry entry = reports.of(state);
        if (observation.service(state) == Service.PAUSED) {
            return Dormancy.isDormant(image, state) && !state.resource().isPaused()
                    ? Activity.DORMANT
                    : Activity.PAUSED;
        }
        if (entry == null || !isCurrent(entry, state)) {
            return Activity.UNSERVED;
        }
        boolean isServed = observation.service(state) == Service.SERVED;
        if (entry.state().getRunningSinceMs() > 0 && (isServed || observation.waitsForOwner(state))) {
            return Activity.RUNNING;
        }
        return isServed ? Activity.IDLE : Activity.UNSERVED;
    }

    /** Parses no checkpoint, because all jobs may be failing, and a new controller has no reports. */
    public boolean isFailing(PartitionState state) {
        Entry entry = reports.of(state);
        if (observation.service(state) == Service.PAUSED) {
            return false;
        }
        if (entry != null && isCurrent(entry, state)) {
            return entry.state().getFailing();
        }
        Optional<Checkpoint> saved = image.checkpoints().at(state.slot());
        boolean wasReported = entry != null
                && entry.state().getFailing()
                && saved.filter(later -> later.leaderEpoch() > entry.leaderEpoch())
                        .isEmpty();
        return (wasReported
                        || saved.filter(each -> JobRecord.isFailing(each.value()))
                                .isPresent())
                && isJob(state);
    }

    /** The cost depends on their number, not on that of all jobs. */
    synchronized RoaringBitmap failingSlots() {
        RoaringBitmap slots = failingSlots;
        if (slots == null) {
            slots = new RoaringBitmap();
            Stream.concat(
                            reports.failing(image),
                            image.checkpoints().failingJobs().mapToObj(image::partitionAt))
                    .filter(this::isFailing)
                    .mapToInt(PartitionState::slot)
                    .forEach(slots::add);
            failingSlots = slots;
        }
        return slots;
    }

    public Optional<JobInfo> firstFailing() {
        RoaringBitmap slots = failingSlots();
        return slots.isEmpty() ? Optional.empty() : Optional.of(describe(image.partitionAt(slots.first())));
    }

    /** A job that is cut short again and again, and is not paused. */
    public Optional<JobInfo> firstCutShort(long nowMs) {
        long steadySinceMs = nowMs - JobRecord.STEADY_RUN.toMillis();
        return reports.cutShort(image)
                .filter(state -> observation.service(state) != Service.PAUSED && isJob(state))
                .sorted(Comparator.comparingInt(PartitionState::slot))
                .map(this::describe)
                .filter(job -> job.getState().getCutShortRuns() >= JobRecord.CUTS_MIN)
                .filter(job ->
                        job.getActivity() != Activity.RUNNING || job.getState().getRunningSinceMs() > steadySinceMs)
                .findFirst();
    }

    public JobInfo describe(PartitionState state) {
        Activity activity = activity(state);
        JobState.Builder job = knownState(state).toBuilder().setFailing(isFailing(state));
        if (activity != Activity.RUNNING) {
            job.clearRunningSinceMs();
        }
        // Only its next owner knows whether a failed run is repeated at once.
        boolean isUnplanned =
                activity == Activity.UNSERVED && (job.getIsDueOnMove() || job.getOutcome() == JobState.Outcome.FAILED);
        if (activity == Activity.PAUSED || activity == Activity.DORMANT || isUnplanned) {
            job.clearNextRunMs().clearIsDueOnMove();
        }
        return JobInfo.newBuilder()
                .setResource(state.resource().name())
                .setPartition(state.partition())
                .setOwner(state.owner())
                .setActivity(activity)
                .setState(job)
                .setIsLastRunLost(job.getLastStartMs() == 0 && mayHaveRunUnseen(state))
                .build();
    }

    /** Work for each key has no schedule, and no last run. */
    private boolean mayHaveRunUnseen(PartitionState state) {
        Entry entry = reports.of(state);
        return reports.isOfEarlierTerm(state.resource())
                && (entry == null || entry.state().getNextRunMs() > 0)
                && savedState(state).isEmpty();
    }

    private JobState knownState(PartitionState state) {
        Entry entry = reports.of(state);
        if (entry == null) {
            return savedState(state).orElse(JobState.getDefaultInstance());
        }
        if (isCurrent(entry, state)) {
            return entry.state();
        }
        return savedState(state)
                .map(saved -> saved.getSchedule().isEmpty()
                        ? saved.toBuilder()
                                .setSchedule(entry.state().getSchedule())
                                .setZone(entry.state().getZone())
                                .build()
                        : saved)
                .map(saved -> ReportedJobs.inherit(entry.state(), saved))
                .orElse(entry.state());
    }
}
