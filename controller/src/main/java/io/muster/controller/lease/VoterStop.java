package io.muster.controller.lease;

import io.muster.metadata.image.MetadataImage;
import io.muster.metadata.image.broker.Broker;
import java.util.Collection;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.TreeSet;
import java.util.function.Predicate;
import java.util.stream.Collectors;

/**
 * Checks that leases survive the stop of some voters. A restarted voter takes part in Raft before it has replayed its log, and before the
 * brokers have reconnected to it. Immutable.
 */
public final class VoterStop {
    private final MetadataImage image;
    private final Collection<Integer> stopping;
    private final List<ReceivedReport> reports;
    private final Set<Integer> staying;
    private final int majority;

    /**
     * @param voters the node ids of all voters
     * @param reports made after the stop was proposed; an earlier one may be of a process that has ended
     */
    public VoterStop(
            MetadataImage image, Set<Integer> voters, Collection<Integer> stopping, List<ReceivedReport> reports) {
        this.image = image;
        this.stopping = List.copyOf(stopping);
        this.reports = reports.stream()
                .filter(report ->
                        report.report().getAppliedOffset() > image.leases().termsOffset())
                .toList();
        this.majority = voters.size() / 2 + 1;
        this.staying = new TreeSet<>(voters);
        stopping.forEach(staying::remove);
    }

    /** True if every voter that stays has reported. */
    public boolean isComplete() {
        return stayingWithout(report -> true).isEmpty();
    }

    /** Why leases would expire, a clause; empty if none would. A majority of the voters must stay. */
    public Optional<String> objection() {
        Optional<String> unreported = neededVotersWithout(report -> true);
        if (unreported.isPresent()) {
            return Optional.of("the controller has no lease report from " + unreported.get());
        }
        for (Broker broker : image.brokers()) {
            if (stopping.contains(broker.id()) || !isRenewed(broker)) {
                continue;
            }
            Optional<String> voters = neededVotersWithout(report -> renews(report, broker));
            if (voters.isPresent()) {
                return Optional.of(
                        "broker " + broker.id() + " would lose its lease, which is not renewed by " + voters.get());
            }
        }
        return Optional.empty();
    }

    /** A broker that is fenced or dead has no lease to lose. */
    private boolean isRenewed(Broker broker) {
        return image.leases().withdrawal(broker).isEmpty()
                && reports.stream().anyMatch(report -> renews(report, broker));
    }

    private boolean renews(ReceivedReport report, Broker broker) {
        return report.hears(broker.id(), broker.epoch(), image.leases().terms().getLeaseMs() * 1_000_000)
                && report.withdrawal(broker.id(), broker.epoch()).isEmpty();
    }

    /** Names the staying voters that have no such report, unless a majority has one. */
    private Optional<String> neededVotersWithout(Predicate<ReceivedReport> condition) {
        Set<Integer> lacking = stayingWithout(condition);
        boolean isNeeded = staying.size() - lacking.size() < majority;
        return isNeeded
                ? Optional.of(lacking.stream().map(id -> "voter " + id).collect(Collectors.joining(" or ")))
                : Optional.empty();
    }

    private Set<Integer> stayingWithout(Predicate<ReceivedReport> condition) {
        Set<Integer> lacking = new TreeSet<>(staying);
        reports.stream()
                .filter(condition)
                .forEach(report -> lacking.remove(report.report().getVoterId()));
        return lacking;
    }
}
