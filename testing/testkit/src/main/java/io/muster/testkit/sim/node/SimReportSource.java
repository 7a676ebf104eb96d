package io.muster.testkit.sim.node;

import io.muster.controller.lease.ReportSource;
import io.muster.rpc.v1.PromiseReport;
import io.muster.testkit.sim.world.SimNetwork;
import io.muster.testkit.sim.world.SimProcess;
import java.util.HashMap;
import java.util.Map;
import java.util.function.Consumer;

/** Carries a controller's requests for reports to the real code of the other voters, as gRPC does. Not thread-safe. */
final class SimReportSource implements ReportSource {
    /** A voter that has not answered is asked again after this time. Its late report may then arrive after a newer one. */
    private static final long RETRY_NS = 1_000_000_000;

    private final Shared shared;
    private final SimNetwork network;
    private final Voters voters;
    private final SimProcess process;
    private final Arrivals arrivals;
    private final Map<Integer, Long> retryAtNs = new HashMap<>();

    SimReportSource(Shared shared, Voters voters, SimProcess process, Arrivals arrivals) {
        this.arrivals = arrivals;
        this.shared = shared;
        this.network = shared.world().network();
        this.voters = voters;
        this.process = process;
    }

    @Override
    public void askAll(Consumer<PromiseReport> onReport) {
        int self = process.node();
        long nowNs = shared.world().queue().nowNs();
        for (int id : voters.ids()) {
            SimVoter voter = voters.running(id);
            if (id != self && voter != null && network.canCall(self, id) && nowNs >= retryAtNs.getOrDefault(id, 0L)) {
                retryAtNs.put(id, nowNs + RETRY_NS);
                voter.process().after(network.delayNs(self, id), () -> answer(voter, onReport));
            }
        }
    }

    private void answer(SimVoter voter, Consumer<PromiseReport> onReport) {
        PromiseReport report = shared.bugs().reported(voter.unit().promises().report());
        if (network.canCall(process.node(), voter.id())) {
            process.after(network.delayNs(voter.id(), process.node()), () -> {
                retryAtNs.remove(voter.id());
                if (report.getAppliedOffset() > 0) {
                    arrivals.add(report.getRaftId());
                }
                onReport.accept(report);
            });
        }
    }
}
