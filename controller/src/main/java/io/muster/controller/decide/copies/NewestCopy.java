package io.muster.controller.decide.copies;

import static io.muster.metadata.image.PartitionState.NONE;

import io.muster.controller.decide.CopyReports;
import io.muster.controller.decide.DecisionContext;
import io.muster.controller.decide.Evidence;
import io.muster.controller.decide.Refusal;
import io.muster.controller.decide.Sentences;
import io.muster.controller.placement.rules.BrokerIndex;
import io.muster.metadata.image.Generation;
import io.muster.metadata.image.MetadataImage;
import io.muster.metadata.image.PartitionState;
import io.muster.metadata.image.broker.Broker;
import io.muster.rpc.v1.CopyReport.Presence;
import io.muster.rpc.v1.LastSeenState;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.Comparator;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.TreeSet;
import java.util.function.IntFunction;
import java.util.stream.Collectors;
import java.util.stream.IntStream;

/**
 * Finds the newest copy of a durable partition from the brokers' reports, after a restore or a recovery. Not thread-safe; lives for one decision.
 *
 * <p>The copy with the highest epoch and position has every acknowledged write. Without positions, so has the replica that was ready at
 * the highest offset of the lost log: to write without it, a leader would have had to see a later offset. Both hold only if every copy is reported.
 *
 * <p>A resume is also rejected if a restarted broker may have a copy that its application does not declare, or if the broker with the
 * best copy cannot run the resource. It first waits for one session timeout after an election, and at most 8 s, so that brokers which the
 * backup does not list can register.
 *
 * <p>The log records the choice as the partition's target, so it survives a failover.
 */
public final class NewestCopy {
    /**
     * The best reported copy.
     *
     * @param broker {@link PartitionState#NONE} if no replica responds, or the best one cannot be run
     * @param basis why this one, a clause
     * @param doubt why a newer copy may exist, a clause; empty if the reports rule that out
     */
    public record Choice(int broker, String basis, String doubt) {}

    private final MetadataImage image;
    private final BrokerIndex brokers;
    private final Evidence evidence;
    private final CopyReports reports;
    private final List<Integer> unreported = new ArrayList<>();
    private final List<Integer> undeclared = new ArrayList<>();

    public NewestCopy(MetadataImage image, BrokerIndex brokers, DecisionContext context) {
        this.image = image;
        this.brokers = brokers;
        this.evidence = context.evidence();
        this.reports = context.copies();
        for (Broker broker : image.brokers()) {
            if (!reports.hasReported(broker.id())) {
                unreported.add(broker.id());
            } else if (!reports.isExhaustive(broker.id())) {
                undeclared.add(broker.id());
            }
        }
    }

    /** For a partition that has had no leader since a restore or a recovery. */
    public Choice afterRestore(PartitionState state) {
        List<ReportedCopy> all = IntStream.concat(
                        Arrays.stream(state.replicas()),
                        reports.copies(state).keySet().stream().mapToInt(Integer::intValue))
                .distinct()
                .filter(evidence::isResponding)
                .mapToObj(ReportedCopy.finder(reports, state))
                .toList();
        List<ReportedCopy> holders =
                all.stream().filter(ReportedCopy::mayHaveData).toList();
        boolean byPosition = holders.stream().allMatch(copy -> copy.end().hasPosition());
        boolean byLog =
                !byPosition && holders.stream().allMatch(copy -> copy.report().hasLastSeen());
        Comparator<ReportedCopy> age = byLog
                ? ReportedCopy.BY_LOST_LOG
                : byPosition
                        ? ReportedCopy.BY_POSITION
                        : ReportedCopy.BY_POSITION.thenComparing(ReportedCopy.BY_LOST_LOG);
        ReportedCopy best = (holders.isEmpty() ? all : holders)
                .stream()
                        .max(age.thenComparing(copy -> copy.report().getPresence() == Presence.STORED)
                                .thenComparing(copy -> byPosition || state.isReady(copy.broker()))
                                .thenComparing(copy -> brokers.mayLeadAsLastResort(state, copy.broker()))
                                .thenComparing(copy -> brokers.mayLead(state, copy.broker())))
                        .orElse(null);
        String doubt = missingReports(state, all);
        if (best == null || !brokers.handlesById(best.broker(), state.resource())) {
            String basis = best == null ? "no replica responds" : "broker " + best.broker() + " cannot run its copy";
            return new Choice(NONE, basis, doubt.isEmpty() ? basis : doubt);
        }
        return new Choice(
                best.broker(),
                all.stream().map(ReportedCopy::describe).collect(Collectors.joining(", ")),
                doubt.isEmpty() ? doubt(state, holders, best, byPosition) : doubt);
    }

    /** True while a broker that the backup does not list may still register with a newer copy. */
    public boolean isEarly() {
        return reports.mayLackBrokers();
    }

    public void checkNotEarly(Refusal refusal) {
        if (isEarly()) {
            throw refusal.retry("further brokers may still register with this new controller; retry in a few seconds");
        }
    }

    /**
     * Why continuing from {@code holder} with these replicas could overwrite or abandon a newer copy, as a clause; empty if it cannot. A broker
     * that is not among them and has not returned since the restore keeps its copy as a forgotten one.
     */
    public Optional<String> riskOf(PartitionState state, int holder, List<Integer> replicas) {
        Set<Integer> reporting = reports.copies(state).keySet();
        IntFunction<ReportedCopy> copies = ReportedCopy.finder(reports, state);
        ReportedCopy named = copies.apply(holder);
        boolean hasNothing = reporting.contains(holder)
                ? !named.mayHaveData()
                : reports.hasReported(holder) && reports.isExhaustive(holder);
        List<ReportedCopy> others = reporting.stream()
                .filter(id -> id != holder)
                .map(copies::apply)
                .filter(ReportedCopy::mayHaveData)
                .toList();
        return others.stream()
                .filter(copy -> copy.hasData() && (hasNothing || copy.isNewerThan(named)))
                .map(copy -> copy.describe() + " has a newer copy")
                .findFirst()
                .or(() -> others.stream()
                        .filter(copy -> !copy.isComparableTo(named))
                        .map(copy -> copy.describe() + " may have a newer copy")
                        .findFirst())
                .or(() -> unreported.stream()
                        .filter(id -> id != holder && (replicas.contains(id) || hasReturned(id)))
                        .map(id -> "broker " + id + " has not reported, and may have a newer copy")
                        .findFirst())
                .or(() -> undeclared.stream()
                        .filter(id -> id != holder && !reporting.contains(id))
                        .map(id -> "broker " + id
                                + " restarted without declaring the stored partitions, and may have a newer copy")
                        .findFirst());
    }

    private boolean hasReturned(int id) {
        return image.broker(id)
                .filter(broker -> broker.inventory().getGeneration() == Generation.of(image.nextOffset()))
                .isPresent();
    }

    private String missingReports(PartitionState state, List<ReportedCopy> all) {
        Set<Integer> missing = new TreeSet<>(unreported);
        for (ReportedCopy copy : all) {
            if (copy.report().getPresence() == Presence.WITHDRAWN
                    || (state.resource().isReplicated() && copy.mayHaveData() && !copy.hasAnswered())) {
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

    private String doubt(PartitionState state, List<ReportedCopy> holders, ReportedCopy best, boolean byPosition) {
        // A log that was created empty in place of missing files is no copy of a written partition.
        long found = holders.stream()
                .filter(state.isWritten() && byPosition ? ReportedCopy::hasEntries : ReportedCopy::hasData)
                .count();
        if (holders.isEmpty() || (state.isWritten() && byPosition && found == 0)) {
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
        int replicas = state.resource().replicationFactor();
        int copiesOfEachWrite = state.resource().isReplicated() ? state.minReady() : 1;
        boolean areTooFew = replicas - found >= copiesOfEachWrite;
        return areTooFew ? "only " + found + " of its " + replicas + " copies were found" : "";
    }
}
