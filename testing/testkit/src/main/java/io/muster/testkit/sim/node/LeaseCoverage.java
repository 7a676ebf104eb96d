package io.muster.testkit.sim.node;

import io.muster.controller.lease.ReceivedReport;
import io.muster.controller.lease.VoterReports.Expiry;
import io.muster.metadata.image.MetadataImage;
import io.muster.metadata.image.broker.Broker;
import io.muster.rpc.v1.BrokerPromise;
import io.muster.rpc.v1.PromiseReport;
import io.muster.testkit.sim.world.NodeClock;
import java.util.ArrayList;
import java.util.List;
import java.util.OptionalLong;
import java.util.function.Predicate;
import java.util.function.Supplier;

/**
 * Invariant 24: a majority's promises cover every valid lease (ADR 12). An uncovered lease causes two owners only if its work is reassigned
 * at that moment, which random faults rarely arrange. So this compares each lease, in true time, with the reports that the voters would give
 * if it were withdrawn now. Not thread-safe.
 */
final class LeaseCoverage {
    static final int INVARIANT = 24;

    private static final long MS = 1_000_000;

    /** Not a divisor of a heartbeat interval, so that the checks meet every phase of a renewal. */
    private static final long INTERVAL_NS = 230 * MS;

    private final SimCluster cluster;
    private long nextNs;

    LeaseCoverage(SimCluster cluster) {
        this.cluster = cluster;
    }

    void checkIfDue() {
        long nowNs = cluster.queue().nowNs();
        if (nowNs < nextNs || !cluster.invariants().image().leases().areRenewedByMajority()) {
            return;
        }
        nextNs = nowNs + INTERVAL_NS;
        MetadataImage image = cluster.invariants().image();
        List<ReceivedReport> reports = previewReports(nowNs);
        for (SimNode node : cluster.nodes()) {
            Broker broker = image.broker(node.brokerId).orElse(null);
            ObservedLease lease = node.broker == null ? null : node.broker.lease();
            if (broker != null && lease != null && lease.epoch() == broker.epoch()) {
                if (lease.endNs() > nowNs) {
                    checkPromises(broker, lease, reports);
                }
                checkExpiry(broker, lease, image.leases().withdrawal(broker), reports);
            }
        }
    }

    /** Omits the voters that cannot report yet. They are checked once they can. */
    private List<ReceivedReport> previewReports(long nowNs) {
        List<ReceivedReport> reports = new ArrayList<>();
        for (int id : cluster.voterIds()) {
            SimVoter voter = cluster.node(id).voter;
            if (voter != null && voter.image().leases().areRenewedByMajority()) {
                PromiseReport report = voter.unit().promises().preview();
                if (report.getVoters().getRaftIdsList().contains(report.getRaftId())) {
                    reports.add(ReceivedReport.of(cluster.bugs().reported(report), nowNs));
                }
            }
        }
        return reports;
    }

    /** Rules 4 and 6, and the drift margin. */
    private void checkPromises(Broker broker, ObservedLease lease, List<ReceivedReport> reports) {
        for (ReceivedReport received : reports) {
            String raftId = received.report().getRaftId();
            judge(
                    promiseEndNs(received, broker) >= lease.reliesUntilNs(raftId),
                    () -> "voter " + raftId + " would report an early end of its promise to broker " + broker.id());
        }
        judge(
                !isMajority(reports, received -> promiseEndNs(received, broker) < lease.endNs()),
                () -> "the lease of broker " + broker.id() + " outlasts the promises of a majority");
    }

    /** Rules 8 and 9: the controller's conclusion from the reports that it has counted. */
    private void checkExpiry(
            Broker broker, ObservedLease lease, OptionalLong withdrawal, List<ReceivedReport> reports) {
        SimVoter controller = withdrawal.isEmpty() ? null : cluster.controller();
        if (controller == null) {
            return;
        }
        Expiry expiry = controller.liveness().expiry(broker).orElse(null);
        if (expiry == null || expiry.withdrawal() != withdrawal.getAsLong()) {
            return;
        }
        judge(
                !isMajority(reports, received -> received.report().getAppliedOffset() <= expiry.withdrawal()),
                () -> "the controller expects the lease of broker " + broker.id()
                        + " to end, but a majority has not applied the withdrawal");
        judge(
                trueTimeAfter(controller.id(), expiry.overNs() - controller.nowNs()) >= lease.endNs(),
                () -> "the controller expects the lease of broker " + broker.id() + " to end while it is valid");
    }

    /** Counts only the voters that have applied the committed voter set, because no other report can end a lease. */
    private boolean isMajority(List<ReceivedReport> reports, Predicate<ReceivedReport> condition) {
        long version = cluster.quorum().memory().votersVersion();
        int count = 0;
        for (ReceivedReport received : reports) {
            if (received.report().getVotersVersion() == version && condition.test(received)) {
                count++;
                if (2 * count > received.report().getVoters().getRaftIdsCount()) {
                    return true;
                }
            }
        }
        return false;
    }

    /** A voter that does not know the broker epoch cannot report an end. */
    private long promiseEndNs(ReceivedReport received, Broker broker) {
        BrokerPromise row = received.rows().get(broker.id());
        return row == null || row.getBrokerEpoch() != broker.epoch()
                ? Long.MAX_VALUE
                : trueTimeAfter(received.report().getVoterId(), row.getPromiseLeftMs() * MS);
    }

    private long trueTimeAfter(int node, long localNs) {
        NodeClock clock = cluster.node(node).machine().clock();
        return cluster.queue().nowNs() + clock.delayUntil(clock.nowNs() + localNs);
    }

    private void judge(boolean holds, Supplier<String> otherwise) {
        cluster.invariants().judge(INVARIANT, holds, otherwise);
    }
}
