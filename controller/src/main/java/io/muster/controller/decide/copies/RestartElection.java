package io.muster.controller.decide.copies;

import io.muster.controller.decide.CopyReports;
import io.muster.controller.decide.DecisionContext;
import io.muster.controller.placement.rules.Handlers;
import io.muster.metadata.image.Generation;
import io.muster.metadata.image.MetadataImage;
import io.muster.metadata.image.PartitionState;
import io.muster.metadata.image.resource.Resource;
import io.muster.rpc.v1.CopyReport.Presence;
import java.util.Arrays;
import java.util.Collections;
import java.util.List;
import java.util.function.IntFunction;
import java.util.stream.Collectors;
import java.util.stream.IntStream;

/**
 * Decides which replica may lead without consent after the {@link LastComplete} ones have restarted. Only an unclean stop explains a shorter
 * copy; missing files never do. Not thread-safe; lives for one decision.
 *
 * <p>The partition waits for an operator if:
 *
 * <ul>
 *   <li>one of the last complete replicas does not return, or the {@code prepare} of a replica keeps failing;
 *   <li>a replica is down, and its broker has stopped uncleanly and restarted since the last leader that accepted writes was elected: the
 *       log does not show whether it was complete;
 *   <li>a last complete replica is missing its files after a clean stop, or after an unclean one while none of them has data;
 *   <li>all of them have a new disk or have reported a loss, because the data may be on a disk that is not mounted;
 *   <li>the last leader returns without its files, after the others registered while it still led;
 *   <li>there are several replicas and no positions;
 *   <li>every replica is empty, and another broker stores the partition as an orphan.
 * </ul>
 *
 * <p>A partition starts empty only if no write is recorded and no replica has lost files. If no replica lists it, it first waits until
 * every broker is up or removed.
 */
public final class RestartElection {

    /**
     * @param brokers any of them may lead; empty if the partition must wait
     * @param isClean they were complete, and have lost nothing as far as Muster can tell
     */
    public record Winners(List<Integer> brokers, boolean isClean) {
        static final Winners NONE = new Winners(List.of(), false);
    }

    private final MetadataImage image;
    private final CopyReports reports;
    private final long clockMs;
    private final boolean isAnyBrokerDown;

    public RestartElection(MetadataImage image, DecisionContext context) {
        this.image = image;
        this.reports = context.copies();
        this.clockMs = context.clockMs();
        this.isAnyBrokerDown =
                !image.brokerStream().allMatch(broker -> context.evidence().isResponding(broker.id()));
    }

    public Winners of(PartitionState state, LastComplete last) {
        IntFunction<ReportedCopy> copies = ReportedCopy.finder(reports, state);
        List<Integer> returned = last.intact().stream()
                .filter(id -> hasFilesAgain(state, copies.apply(id)))
                .toList();
        if (!returned.isEmpty()) {
            return new Winners(returned, true);
        }
        List<ReportedCopy> all = possibleHolders(state, last)
                .filter(reports::hasReported)
                .mapToObj(copies)
                .toList();
        // A replica that was opened empty may have been filled by replication since, so its presence proves nothing.
        if (possibleHolders(state, last).anyMatch(state::isReady)
                || (all.size() < possibleHolders(state, last).count() && !maySkipAbsent(state, last, all))
                || (state.resource().isReplicated() && !all.stream().allMatch(ReportedCopy::hasAnswered))) {
            return Winners.NONE;
        }
        List<ReportedCopy> holders =
                all.stream().filter(copy -> !copy.isEmpty(state)).toList();
        return holders.isEmpty() ? withoutData(state, last, all) : newest(state, last, all, holders);
    }

    private IntStream possibleHolders(PartitionState state, LastComplete last) {
        return Arrays.stream(state.replicas()).filter(id -> last.contains(id) || !hasNeverRun(id, state.resource()));
    }

    /** True if the broker's process is older than the resource, and lacks its code. A restored log may have lost a later registration. */
    private boolean hasNeverRun(int id, Resource resource) {
        return image.broker(id)
                .filter(broker -> broker.epoch() < resource.id()
                        && Generation.of(resource.id()) == Generation.of(image.nextOffset())
                        && !Handlers.handles(image, id, resource))
                .isPresent();
    }

    /** A position outranks the list of stored partitions. Without one the list counts, because no {@code prepare} has created the files. */
    private static boolean hasFilesAgain(PartitionState state, ReportedCopy copy) {
        return state.resource().isReplicated()
                ? copy.hasEntries()
                : state.isMissing(copy.broker())
                        && copy.report().getPresence() != Presence.WITHDRAWN
                        && copy.mayHaveData();
    }

    private Winners withoutData(PartitionState state, LastComplete last, List<ReportedCopy> all) {
        if (!reports.copies(state).keySet().stream().allMatch(state::hasReplica)) {
            return Winners.NONE; // an orphan may be the only copy
        }
        if (all.stream().anyMatch(copy -> copy.report().getVanished())
                && all.stream().noneMatch(copy -> last.contains(copy.broker()) && copy.mayHaveData())) {
            return Winners.NONE; // a complete list shows that the files are missing, and not just unlisted
        }
        if (!all.stream().allMatch(copy -> copy.end().hasPosition())) {
            // It was never written, or a broker's list omits its copy. In the second case only the last complete
            // replicas have every write.
            return last.intact().isEmpty() ? new Winners(last.unflushed(), false) : new Winners(last.intact(), true);
        }
        boolean mayStart = state.isWritten()
                ? isLossExplained(state, last, all)
                : !isAnyBrokerDown || all.stream().anyMatch(ReportedCopy::mayHaveData);
        return mayStart ? new Winners(brokers(all), false) : Winners.NONE;
    }

    private Winners newest(
            PartitionState state, LastComplete last, List<ReportedCopy> all, List<ReportedCopy> holders) {
        if (!isLossExplained(state, last, all)) {
            return Winners.NONE;
        }
        if (!holders.stream().allMatch(copy -> copy.end().hasPosition())) {
            return possibleHolders(state, last).count() == 1 && holders.get(0).mayHaveData()
                    ? new Winners(brokers(holders), false)
                    : Winners.NONE;
        }
        ReportedCopy best = Collections.max(holders, ReportedCopy.BY_POSITION);
        return new Winners(
                brokers(holders.stream().filter(copy -> !best.isNewerThan(copy)).toList()), false);
    }

    /** True if at most unflushed writes are lost: all last complete replicas stopped uncleanly, and one still has data or all have their files. */
    private static boolean isLossExplained(PartitionState state, LastComplete last, List<ReportedCopy> all) {
        List<ReportedCopy> unflushed =
                all.stream().filter(copy -> last.contains(copy.broker())).toList();
        return last.intact().isEmpty()
                && (unflushed.stream().anyMatch(copy -> !copy.isEmpty(state))
                        || unflushed.stream().allMatch(copy -> hasKeptFiles(last, copy)));
    }

    /** Empty files prove nothing if they may have been missing, because {@code prepare} creates them. */
    private static boolean hasKeptFiles(LastComplete last, ReportedCopy copy) {
        return copy.hasEntries() || (copy.mayHaveData() && !last.missing().contains(copy.broker()));
    }

    /** Only if one of the last complete replicas still has its log: otherwise far more than the unflushed writes could be lost. */
    private boolean maySkipAbsent(PartitionState state, LastComplete last, List<ReportedCopy> reported) {
        long writtenEpoch = reported.stream()
                .mapToLong(copy -> copy.end().getLastEpoch())
                .max()
                .orElse(0);
        List<Integer> returned = brokers(reported.stream()
                .filter(copy -> last.unflushed().contains(copy.broker())
                        && copy.end().hasPosition()
                        && hasKeptFiles(last, copy))
                .toList());
        return !returned.isEmpty()
                && possibleHolders(state, last)
                        .filter(id -> !reports.hasReported(id))
                        .allMatch(id -> !last.contains(id)
                                && returned.stream()
                                        .allMatch(other -> AbsentReplicas.maySkip(
                                                image, state, id, other, writtenEpoch, clockMs)));
    }

    private static List<Integer> brokers(List<ReportedCopy> copies) {
        return copies.stream().map(ReportedCopy::broker).toList();
    }

    public String describeReplicas(PartitionState state) {
        return Arrays.stream(state.replicas())
                .mapToObj(ReportedCopy.finder(reports, state))
                .map(copy -> describe(copy, state.resource()))
                .collect(Collectors.joining(", "));
    }

    private String describe(ReportedCopy copy, Resource resource) {
        if (hasNeverRun(copy.broker(), resource)) {
            return "broker " + copy.broker() + " (never had the code)";
        }
        return reports.hasReported(copy.broker()) ? copy.describe() : "broker " + copy.broker() + " (down)";
    }
}
