package io.muster.controller.lease;

import io.muster.metadata.image.Generation;
import io.muster.rpc.v1.PromiseReport;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.OptionalLong;
import java.util.function.ToLongFunction;
import java.util.stream.Stream;

/** The newest report of each voter, and what a majority of them implies (ADR 12, rules 8 to 10). Immutable. */
public final class VoterReports {
    /** Under the withdrawal at that offset, every lease of a broker is over at {@code overNs}. */
    public record Expiry(long withdrawal, long overNs) {}

    private final ReceivedReport own;
    private final int majority;

    /** Of the controller's voter set, log and generation. */
    private final List<ReceivedReport> reports = new ArrayList<>();

    /** Those that can prove the end of a lease. */
    private final List<ReceivedReport> binding = new ArrayList<>();

    /**
     * @param own the controller's report. Its voter set and its withdrawals are as of one position in the log
     * @param others by Raft id
     */
    public VoterReports(ReceivedReport own, Map<String, ReceivedReport> others) {
        PromiseReport reference = own.report();
        this.own = own;
        this.majority = reference.getVoters().getRaftIdsCount() / 2 + 1;
        for (String voter : reference.getVoters().getRaftIdsList()) {
            ReceivedReport received = voter.equals(reference.getRaftId()) ? own : others.get(voter);
            if (received != null && isOfSameLog(received.report(), reference)) {
                reports.add(received);
                if (received.report().getDurable() && hasSameVoters(received.report(), reference)) {
                    binding.add(received);
                }
            }
        }
    }

    private static boolean isOfSameLog(PromiseReport report, PromiseReport reference) {
        return report.getLogId() == reference.getLogId()
                && Generation.of(report.getAppliedOffset()) == Generation.of(reference.getAppliedOffset());
    }

    private static boolean hasSameVoters(PromiseReport report, PromiseReport reference) {
        return report.getVoters().equals(reference.getVoters())
                && report.getVotersVersion() == reference.getVotersVersion();
    }

    /** When a broker's lease is over for certain; empty until a majority has reported the controller's withdrawal of it. */
    public Optional<Expiry> expiry(int broker, long epoch) {
        OptionalLong withdrawal = own.withdrawal(broker, epoch);
        if (withdrawal.isEmpty()) {
            return Optional.empty();
        }
        return binding.stream()
                .flatMapToLong(report -> report.promiseEndNs(broker, epoch, withdrawal.getAsLong()).stream())
                .map(endNs -> endNs - own.atNs())
                .sorted()
                .skip(majority - 1L)
                .mapToObj(leftNs -> new Expiry(withdrawal.getAsLong(), own.atNs() + leftNs))
                .findFirst();
    }

    /** True if no lease can last longer than {@code boundMs} while the terms at {@code termsOffset} apply. */
    public boolean arePromisesWithin(long boundMs, long termsOffset) {
        return own.report().getAppliedOffset() > termsOffset
                && binding.stream()
                                .map(ReceivedReport::report)
                                .filter(report -> report.getAppliedOffset() > termsOffset
                                        && report.getLongestPromiseMs() <= boundMs)
                                .count()
                        >= majority;
    }

    public long votersVersion() {
        return own.report().getVotersVersion();
    }

    public boolean hasMajority() {
        return reports.size() >= majority;
    }

    /** The reports of a majority are at least this new. Needs {@link #hasMajority}. */
    public long asOfNs() {
        return newestOfMajority(ReceivedReport::atNs);
    }

    /**
     * When a majority last heard the broker. Its own word counts too, because the controller may not reach the voters that renew its
     * lease. Needs {@link #hasMajority}.
     *
     * @param knownSinceNs when the controller first knew of this broker epoch
     */
    public long heardNs(int broker, long epoch, long knownSinceNs) {
        long heardNs = newestOfMajority(report -> report.silentSinceNs(broker, epoch, knownSinceNs));
        for (ReceivedReport report : reports) {
            heardNs += Math.max(0, report.renewedNs(broker, epoch).orElse(heardNs) - heardNs);
        }
        return heardNs;
    }

    private long newestOfMajority(ToLongFunction<ReceivedReport> timeNs) {
        long[] agesNs = new long[reports.size()];
        Arrays.setAll(agesNs, i -> own.atNs() - timeNs.applyAsLong(reports.get(i)));
        Arrays.sort(agesNs);
        return own.atNs() - agesNs[majority - 1];
    }

    /** True if any voter with a report of the last {@code withinNs} has heard the broker that recently. */
    public boolean isHeardByAny(int broker, long epoch, long withinNs) {
        return recent(withinNs).anyMatch(report -> report.hears(broker, epoch, withinNs));
    }

    /** The node ids of the reporting voters that have not heard the broker for {@code timeoutNs}. */
    public List<Integer> votersNotHearing(int broker, long epoch, long knownSinceNs, long timeoutNs) {
        return recent(timeoutNs)
                .filter(report -> report.atNs() - report.silentSinceNs(broker, epoch, knownSinceNs) >= timeoutNs)
                .map(report -> report.report().getVoterId())
                .toList();
    }

    /** The Raft ids of the voters without a report in the last {@code timeoutNs}. */
    public List<String> missing(long timeoutNs) {
        List<String> missing = new ArrayList<>(own.report().getVoters().getRaftIdsList());
        recent(timeoutNs).forEach(report -> missing.remove(report.report().getRaftId()));
        return missing;
    }

    /** The node id of the voter that hears the most brokers, if that is several, and over twice as many as the controller hears. */
    public Optional<Integer> betterConnectedVoter(long withinNs) {
        long heard = own.countHeard(withinNs);
        return recent(withinNs / 2)
                .filter(report -> report.countHeard(withinNs / 2) > Math.max(1, 2 * heard))
                .max(Comparator.comparingLong(report -> report.countHeard(withinNs / 2)))
                .map(report -> report.report().getVoterId());
    }

    /** True if a majority has renewed the lease since then, according to the broker. */
    public boolean isRenewedSince(int broker, long epoch, long sinceNs) {
        return reports.stream()
                .anyMatch(report -> report.renewedNs(broker, epoch).orElse(sinceNs) - sinceNs > 0);
    }

    /**
     * The reports that have arrived since then from voters with the controller's voter set. The promises of the others count only with a
     * majority of an earlier set (rule 5).
     */
    public List<ReceivedReport> since(long sinceNs) {
        return reports.stream()
                .filter(report -> report.atNs() - sinceNs >= 0)
                .filter(report ->
                        report.report().getVoters().equals(own.report().getVoters()))
                .toList();
    }

    private Stream<ReceivedReport> recent(long withinNs) {
        return reports.stream().filter(report -> own.atNs() - report.atNs() < withinNs);
    }
}
