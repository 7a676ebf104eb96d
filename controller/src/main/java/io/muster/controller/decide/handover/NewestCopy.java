package io.muster.controller.decide.handover;

import static io.muster.metadata.image.PartitionState.NONE;

import io.muster.controller.decide.DecisionContext;
import io.muster.controller.decide.Sentences;
import io.muster.controller.placement.BrokerIndex;
import io.muster.controller.placement.CopyReports;
import io.muster.controller.placement.Evidence;
import io.muster.metadata.image.DataIds;
import io.muster.metadata.image.MetadataImage;
import io.muster.metadata.image.PartitionState;
import io.muster.metadata.image.broker.Broker;
import io.muster.rpc.v1.CopyReport;
import io.muster.rpc.v1.CopyReport.Presence;
import io.muster.rpc.v1.LastSeenState;
import io.muster.rpc.v1.ReplicaPosition;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.Collections;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeSet;
import java.util.stream.Collectors;
import java.util.stream.IntStream;

/**
 * Finds the newest copy of a durable partition from the brokers' reports, when its ready set cannot tell. Not thread-safe; lives for one decision.
 *
 * <p>The copy with the highest epoch and position has every acknowledged write. Without positions, so has the replica that was ready at
 * the highest offset of the lost log: to write without it, a leader would have had to see a later offset. Both hold only if every copy is reported.
 */
final class NewestCopy {
    /**
     * The best reported copy.
     *
     * @param broker {@link PartitionState#NONE} if no replica responds
     * @param basis why this one, a clause
     * @param doubt why a newer copy may exist, a clause; empty if the reports rule that out
     */
    record Choice(int broker, String basis, String doubt) {}

    private final MetadataImage image;
    private final BrokerIndex brokers;
    private final Evidence evidence;
    private final CopyReports reports;
    private final long clockMs;
    private final List<Integer> unreported = new ArrayList<>();
    private final List<Integer> undeclared = new ArrayList<>();

    NewestCopy(MetadataImage image, BrokerIndex brokers, DecisionContext context) {
        this.image = image;
        this.brokers = brokers;
        this.evidence = context.evidence();
        this.reports = context.copies();
        this.clockMs = context.clockMs();
        for (Broker broker : image.brokers()) {
            if (!reports.hasReported(broker.id())) {
                unreported.add(broker.id());
            } else if (!reports.isExhaustive(broker.id())) {
                undeclared.add(broker.id());
            }
        }
    }

    /** For a partition that has had no leader since a restore or a recovery. */
    Choice afterRestore(PartitionState state) {
        Map<Integer, CopyReport> copies = reports.copies(state);
        Map<Integer, ReplicaPosition> positions = positions(state);
        List<Copy> all = IntStream.concat(
                        Arrays.stream(state.replicas()),
                        copies.keySet().stream().mapToInt(Integer::intValue))
                .distinct()
                .filter(evidence::isResponding)
                .mapToObj(id -> Copy.of(id, copies, positions))
                .toList();
        List<Copy> holders = all.stream().filter(Copy::mayHaveData).toList();
        boolean byPosition = holders.stream().allMatch(copy -> copy.end().hasPosition());
        boolean byLog =
                !byPosition && holders.stream().allMatch(copy -> copy.report().hasLastSeen());
        Comparator<Copy> age = byLog
                ? Copy.BY_LOST_LOG
                : byPosition ? Copy.BY_POSITION : Copy.BY_POSITION.thenComparing(Copy.BY_LOST_LOG);
        Copy best = (holders.isEmpty() ? all : holders)
                .stream()
                        .max(age.thenComparing(copy -> copy.report().getPresence() == Presence.STORED)
                                .thenComparing(copy -> byPosition || state.isReady(copy.broker()))
                                .thenComparing(copy -> brokers.mayLeadInNeed(state, copy.broker()))
                                .thenComparing(copy -> brokers.mayLead(state, copy.broker())))
                        .orElse(null);
        String doubt = missingReports(state, all, positions.keySet());
        if (best == null) {
            return new Choice(NONE, "no replica responds", doubt.isEmpty() ? "no replica responds" : doubt);
        }
        return new Choice(
                best.broker(),
                all.stream().map(Copy::describe).collect(Collectors.joining(", ")),
                doubt.isEmpty() ? doubt(state, holders, best, byPosition) : doubt);
    }

    /** Describes a copy that the reports show to be newer than that of {@code holder}, if there is one. */
    Optional<String> newerThan(PartitionState state, int holder) {
        Map<Integer, CopyReport> copies = reports.copies(state);
        Map<Integer, ReplicaPosition> positions = positions(state);
        Copy named = Copy.of(holder, copies, positions);
        boolean hasNothing = copies.containsKey(holder)
                ? !named.mayHaveData()
                : reports.hasReported(holder) && reports.isExhaustive(holder);
        return copies.keySet().stream()
                .map(id -> Copy.of(id, copies, positions))
                .filter(Copy::hasData)
                .filter(copy -> hasNothing || copy.isNewerThan(named))
                .map(Copy::describe)
                .findFirst();
    }

    private String missingReports(PartitionState state, List<Copy> all, Set<Integer> withPosition) {
        Set<Integer> missing = new TreeSet<>(unreported);
        for (Copy copy : all) {
            if (copy.report().getPresence() == Presence.WITHDRAWN
                    || (state.resource().isReplicated()
                            && copy.mayHaveData()
                            && !withPosition.contains(copy.broker()))) {
                missing.add(copy.broker());
            }
            // A broker that joined after the backup is known only to its peers until it registers.
            copy.report().getLastSeen().getReplicasList().stream()
                    .filter(id -> image.broker(id).isEmpty()
                            && image.removedBroker(id).isEmpty())
                    .forEach(missing::add);
        }
        return missing.isEmpty() ? "" : "no report from " + Sentences.brokers(missing);
    }

    private String doubt(PartitionState state, List<Copy> holders, Copy best, boolean byPosition) {
        if (holders.isEmpty()) {
            return "no broker reports data of it";
        }
        List<Integer> unknown = undeclared.stream()
                .filter(id -> !byPosition || !state.hasReplica(id))
                .toList();
        if (!unknown.isEmpty()) {
            return Sentences.brokers(unknown) + " restarted without declaring the stored partitions";
        }
        LastSeenState seen = best.report().getLastSeen();
        if (seen.getComplete()
                && holders.stream()
                        .allMatch(copy -> copy.report().hasLastSeen()
                                && (byPosition || copy.report().getLastSeen().getOffset() <= seen.getOffset()))) {
            return "";
        }
        if (!byPosition && (holders.size() > 1 || best.report().hasLastSeen())) {
            return "the reports do not show which copy is the newest";
        }
        long found = holders.stream().filter(Copy::hasData).count();
        int replicas = state.resource().replicationFactor();
        int copiesOfEachWrite = state.resource().isReplicated() ? state.minReady() : 1;
        if (replicas - found >= copiesOfEachWrite) {
            return "only " + found + " of its " + replicas + " copies were found";
        }
        // These copies may be leftovers of a move to a broker that joined after the backup.
        return reports.mayLackBrokers()
                ? "the controller has just started, and further brokers may still register"
                : "";
    }

    /**
     * The replicas with the newest copy of a partition whose ready replicas have all restarted and may lack writes. Empty until every
     * replica has reported, except those that {@link AbsentReplicas} skips.
     */
    List<Integer> afterRestart(PartitionState state) {
        List<Copy> all = ofReplicas(state).stream()
                .filter(copy -> reports.hasReported(copy.broker()))
                .toList();
        if (all.size() < state.replicaCount() && !maySkipAbsent(state, all)) {
            return List.of();
        }
        // A replica that was opened empty may have been filled by replication since, so its presence alone proves
        // nothing.
        if (state.resource().isReplicated()
                && all.stream().anyMatch(copy -> copy.end().equals(ReplicaPosition.getDefaultInstance()))) {
            return List.of();
        }
        List<Copy> holders = all.stream().filter(copy -> !copy.isEmpty(state)).toList();
        if (holders.isEmpty()) {
            return mayBeStoredElsewhere(state, all)
                    ? List.of()
                    : all.stream().map(Copy::broker).toList();
        }
        if (!isLossExplained(state, holders)) {
            return List.of();
        }
        if (!holders.stream().allMatch(copy -> copy.end().hasPosition())) {
            Copy first = all.get(0);

            return state.replicaCount() == 1 && first.mayHaveData() ? List.of(first.broker()) : List.of();
        }
        Copy best = Collections.max(holders, Copy.BY_POSITION);
        return holders.stream()
                .filter(copy -> !best.isNewerThan(copy))
                .map(Copy::broker)
                .toList();
    }

    /** False if the last ready replica lacks its files without an unclean stop. The other copies may then be stale by any amount. */
    private boolean isLossExplained(PartitionState state, List<Copy> holders) {
        return holders.stream().anyMatch(copy -> copy.broker() == state.target())
                || image.broker(state.target())
                        .filter(broker -> DataIds.hasStoppedUncleanly(broker.dataId()))
                        .isPresent();
    }

    /** Only if one of the last ready replicas still has its log: otherwise far more than the unflushed writes could be lost. */
    private boolean maySkipAbsent(PartitionState state, List<Copy> reported) {
        long writtenEpoch = reported.stream()
                .mapToLong(copy -> copy.end().getLastEpoch())
                .max()
                .orElse(0);
        return reported.stream()
                        .anyMatch(copy ->
                                copy.broker() == state.target() && copy.end().hasPosition() && copy.mayHaveData())
                && Arrays.stream(state.replicas())
                        .filter(id -> !reports.hasReported(id))
                        .allMatch(id -> AbsentReplicas.maySkip(image, state, id, writtenEpoch, clockMs));
    }

    /** A partition that no replica stores was never written, or has lost its files. Then an orphan is its best copy. */
    private boolean mayBeStoredElsewhere(PartitionState state, List<Copy> replicas) {
        return !reports.copies(state).keySet().stream().allMatch(state::hasReplica)
                || (replicas.stream().noneMatch(Copy::mayHaveData)
                        && !unreported.stream().allMatch(evidence::isResponding));
    }

    String describeReplicas(PartitionState state) {
        return ofReplicas(state).stream()
                .map(copy -> reports.hasReported(copy.broker())
                        ? copy.describe()
                        : "broker " + copy.broker() + " (down, and not ready before)")
                .collect(Collectors.joining(", "));
    }

    private List<Copy> ofReplicas(PartitionState state) {
        Map<Integer, CopyReport> copies = reports.copies(state);
        Map<Integer, ReplicaPosition> positions = positions(state);
        return Arrays.stream(state.replicas())
                .mapToObj(id -> Copy.of(id, copies, positions))
                .toList();
    }

    private Map<Integer, ReplicaPosition> positions(PartitionState state) {
        return reports.positions(state).stream()
                .collect(Collectors.toMap(ReplicaPosition::getBrokerId, position -> position));
    }

    /** The reports of one broker; a missing one is the default instance. */
    private record Copy(int broker, CopyReport report, ReplicaPosition end) {
        static final Comparator<Copy> BY_POSITION = Comparator.comparing(Copy::end, Candidates.OLDEST_FIRST);
        static final Comparator<Copy> BY_LOST_LOG = Comparator.comparing(
                copy -> copy.report().getLastSeen(),
                Comparator.comparing(LastSeenState::getComplete).thenComparingLong(LastSeenState::getOffset));

        static Copy of(int id, Map<Integer, CopyReport> copies, Map<Integer, ReplicaPosition> positions) {
            return new Copy(
                    id,
                    copies.getOrDefault(id, CopyReport.getDefaultInstance()),
                    positions.getOrDefault(id, ReplicaPosition.getDefaultInstance()));
        }

        boolean isNewerThan(Copy other) {
            return end.hasPosition() && other.end.hasPosition()
                    ? BY_POSITION.compare(this, other) > 0
                    : report.hasLastSeen() && other.report.hasLastSeen() && BY_LOST_LOG.compare(this, other) > 0;
        }

        boolean isEmpty(PartitionState state) {
            return end.hasPosition()
                    ? end.getPosition() == 0
                    : !mayHaveData() && report.getLeaderEpoch() == state.leaderEpoch();
        }

        boolean hasData() {
            return report.getPresence() == Presence.STORED || end.getPosition() > 0;
        }

        boolean mayHaveData() {
            return end.getPosition() > 0
                    || (report.getPresence() != Presence.ABSENT && report.getPresence() != Presence.MISSING);
        }

        String describe() {
            return "broker " + broker + " (" + facts() + ")";
        }

        private String facts() {
            if (!mayHaveData()) {
                return "no data";
            }
            if (end.hasPosition()) {
                return Candidates.describe(end);
            }
            if (report.hasLastSeen()) {
                return (report.getLastSeen().getComplete() ? "ready" : "not ready") + " at offset "
                        + report.getLastSeen().getOffset();
            }
            return report.getPresence() == Presence.STORED ? "stored, age unknown" : "unknown";
        }
    }
}
