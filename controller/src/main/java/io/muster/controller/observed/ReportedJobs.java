package io.muster.controller.observed;

import io.muster.metadata.image.JobRecord;
import io.muster.metadata.image.MetadataImage;
import io.muster.metadata.image.PartitionState;
import io.muster.metadata.image.resource.Resource;
import io.muster.rpc.v1.JobReport;
import io.muster.rpc.v1.JobState;
import io.muster.rpc.v1.JobState.Outcome;
import io.muster.rpc.v1.StatusUpdate;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * The last report of each partition's periodic job in this term. It outlasts its sender's ownership, so a failure survives a move even if the job
 * saves nothing. Thread-safe.
 */
public final class ReportedJobs {
    /** A broker's image may be ahead of the controller's by this many jobs. */
    private static final int UNKNOWN_JOBS_MAX = 100_000;

    record Entry(long leaderEpoch, JobState state) {}

    private record Key(long resourceId, int partition) {}

    private final Map<Long, Map<Integer, Entry>> byResource = new ConcurrentHashMap<>();
    private final Set<Key> failing = ConcurrentHashMap.newKeySet();
    private final Set<Key> cutShort = ConcurrentHashMap.newKeySet();
    private final Set<Integer> incompleteBrokers = ConcurrentHashMap.newKeySet();
    /** Guarded by this. */
    private int size;

    /** The ids of the resources that have got a first report of a partition since {@link #takeNewResources}. Guarded by this. */
    private final Set<Long> grown = new HashSet<>();

    private final long termOffset;

    /** @param termOffset the next offset when the term began */
    ReportedJobs(long termOffset) {
        this.termOffset = termOffset;
    }

    public void report(MetadataImage image, int broker, StatusUpdate update) {
        update.getJobsList().forEach(report -> add(image, broker, report));
        if (update.getOmitsJobs()) {
            incompleteBrokers.add(broker);
        } else {
            incompleteBrokers.remove(broker);
        }
    }

    private synchronized void add(MetadataImage image, int broker, JobReport report) {
        Key key = new Key(report.getResourceId(), report.getPartition());
        boolean isOwner = report.getLeaderEpoch() >= image.nextOffset()
                ? size < image.partitionCount() + UNKNOWN_JOBS_MAX
                : image.partition(key.resourceId, key.partition)
                        .filter(state -> state.leaderEpoch() == report.getLeaderEpoch() && state.owner() == broker)
                        .isPresent();
        if (!isOwner) {
            return;
        }
        Map<Integer, Entry> entries = byResource.computeIfAbsent(key.resourceId, id -> new ConcurrentHashMap<>());
        Entry before = entries.get(key.partition);
        JobState state = JobRecord.printable(report.getState());
        if (before == null) {
            size++;
            grown.add(key.resourceId);
        } else if (!report.getHasRun()) {
            state = inherit(before.state, state);
        } else if (before.state.getFailing()
                && state.getOutcome() == Outcome.FAILED
                && state.getLastSuccessMs() <= before.state.getLastSuccessMs()) {
            // A new owner of a job that saves nothing counts its failures from zero.
            state = state.toBuilder().setFailing(true).build();
        }
        entries.put(key.partition, new Entry(report.getLeaderEpoch(), state));
        keepIf(state.getFailing(), failing, key);
        keepIf(state.getCutShortRuns() >= JobRecord.CUTS_MIN, cutShort, key);
    }

    /** The ids of the resources whose partitions have all reported a job, although the log does not say so. Each is returned once. */
    public synchronized List<Long> takeNewResources(MetadataImage image) {
        List<Long> complete = grown.stream()
                .flatMap(id -> image.resource(id).stream())
                .filter(resource -> !resource.hasJobs() && of(resource).size() >= resource.planned())
                .map(Resource::id)
                .sorted()
                .toList();
        grown.removeIf(id -> id < image.nextOffset()); // a broker's image may be ahead
        return complete;
    }

    /** True if an earlier controller may have had reports of the resource. */
    boolean isOfEarlierTerm(Resource resource) {
        return resource.id() < termOffset;
    }

    private static void keepIf(boolean belongs, Set<Key> keys, Key key) {
        if (belongs) {
            keys.add(key);
        } else {
            keys.remove(key);
        }
    }

    /** A state from a checkpoint may lack the outcome of the last reported run, or that whole run if it has failed. */
    static JobState inherit(JobState reported, JobState saved) {
        boolean isSameRun = saved.getLastStartMs() == reported.getLastStartMs()
                || saved.getLastStartMs() == reported.getLastSuccessMs(); // all that a pause saves
        boolean lacksOutcome = saved.getLastStartMs() > 0 && isSameRun && saved.getOutcome() == Outcome.UNKNOWN;
        boolean lacksFailure = reported.getFailing() && saved.getLastStartMs() <= reported.getLastStartMs();
        if (!lacksOutcome && !lacksFailure) {
            return saved;
        }
        return saved.toBuilder()
                .setLastStartMs(reported.getLastStartMs())
                .setLastDurationMs(reported.getLastDurationMs())
                .setOutcomeValue(reported.getOutcomeValue())
                .setError(reported.getError())
                .setLastSuccessMs(reported.getLastSuccessMs())
                .setFailures(reported.getFailures())
                .setFailing(reported.getFailing())
                .build();
    }

    synchronized void forget(Resource deleted) {
        Map<Integer, Entry> entries = byResource.remove(deleted.id());
        if (entries != null) {
            size -= entries.size();
            for (int partition : entries.keySet()) {
                failing.remove(new Key(deleted.id(), partition));
                cutShort.remove(new Key(deleted.id(), partition));
            }
        }
    }

    /** By partition number. */
    Map<Integer, Entry> of(Resource resource) {
        return byResource.getOrDefault(resource.id(), Map.of());
    }

    @Nullable
    Entry of(PartitionState state) {
        return of(state.resource()).get(state.partition());
    }

    Stream<PartitionState> failing(MetadataImage image) {
        return statesOf(failing, image);
    }

    /** The jobs whose last {@link JobRecord#CUTS_MIN} runs were cut short. */
    Stream<PartitionState> cutShort(MetadataImage image) {
        return statesOf(cutShort, image);
    }

    private static Stream<PartitionState> statesOf(Set<Key> keys, MetadataImage image) {
        return keys.stream().flatMap(key -> image.partition(key.resourceId, key.partition).stream());
    }

    /** True if the broker may lead jobs that it has not reported yet. */
    boolean isIncomplete(int broker) {
        return incompleteBrokers.contains(broker);
    }
}
