package io.muster.testkit.sim.run;

import io.muster.controller.liveness.LivenessSettings;
import io.muster.metadata.image.broker.Broker;
import io.muster.metadata.log.VoterSeat;
import io.muster.rpc.v1.ClusterStatus;
import io.muster.testkit.sim.node.SimCluster;
import io.muster.testkit.sim.node.SimVoter;
import io.muster.testkit.sim.run.GroundTruth.Lasting;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.function.Supplier;

/**
 * The part of invariant 21 that compares broken links, missing reports and stalled voters with the messages that the network has delivered. One instance
 * lasts as long as one undisturbed controller. Not thread-safe.
 */
final class LinkOracle {
    private final SimCluster cluster;
    private final SimVoter controller;
    private final Lasting quorum = new Lasting();
    /** For how long the current process of a voter has known a broker's registration, by their node ids. */
    private final Map<List<Integer>, Lasting> registrations = new HashMap<>();

    /** For how long a voter has been at the same offset, by its node id. */
    private final Map<Integer, Lasting> progress = new HashMap<>();

    LinkOracle(SimCluster cluster, SimVoter controller) {
        this.cluster = cluster;
        this.controller = controller;
    }

    void check(ClusterStatus status) {
        LivenessSettings settings = controller.unit().settings().liveness();
        List<VoterSeat> seats = controller.unit().log().seats();
        long lastingNs = settings.sessionTimeoutNs() + 2 * GroundTruth.REPORTED_NS;
        if (quorum.sample(List.of(seats, settings), cluster.queue().nowNs()) < lastingNs) {
            return;
        }
        for (VoterSeat seat : seats) {
            SimVoter voter = cluster.node(seat.nodeId()).voter();
            if (voter == null) {
                continue;
            }
            boolean isShown = status.getVotersWithoutReportList().contains(voter.id());
            if (voter == controller || controller.reports().isSteady(seat.raftId(), lastingNs)) {
                controller.image().brokers().forEach(broker -> checkLink(status, voter, broker, lastingNs));
                require(!isShown, () -> "health misses the reports of voter " + voter.id() + ", which arrive");
                checkProgress(status, voter, lastingNs);
            } else if (controller.reports().isSilent(seat.raftId(), lastingNs)) {
                require(isShown, () -> "health omits the missing reports of voter " + voter.id());
            }
        }
    }

    private record Progress(SimVoter voter, long offset, boolean isBehind) {}

    private void checkProgress(ClusterStatus status, SimVoter voter, long lastingNs) {
        long offset = voter.image().nextOffset();
        Progress now = new Progress(voter, offset, offset < controller.image().nextOffset());
        long sameNs = progress.computeIfAbsent(voter.id(), id -> new Lasting())
                .sample(now, cluster.queue().nowNs());
        boolean isShown = status.getStalledVotersList().contains(voter.id());
        if (!now.isBehind() && sameNs >= GroundTruth.REPORTED_NS) {
            require(!isShown, () -> "health invents a stall of voter " + voter.id());
        } else if (now.isBehind() && sameNs >= lastingNs) {
            require(
                    isShown || status.getSilentVotersList().contains(voter.id()),
                    () -> "health omits that voter " + voter.id() + " applies nothing");
        }
    }

    private void checkLink(ClusterStatus status, SimVoter voter, Broker broker, long lastingNs) {
        boolean isShown = status.getBrokenLinksList().stream()
                .anyMatch(links ->
                        links.getVoter() == voter.id() && links.getBrokersList().contains(broker.id()));
        List<Object> registration = voter.image()
                .broker(broker.id())
                .map(Broker::epoch)
                .filter(epoch -> epoch == broker.epoch())
                .map(epoch -> List.<Object>of(voter, epoch))
                .orElse(null);
        Lasting known = registrations.computeIfAbsent(List.of(voter.id(), broker.id()), link -> new Lasting());
        if (known.sample(registration, cluster.queue().nowNs()) < lastingNs) {
            return;
        }
        long leaseNs = controller.unit().settings().liveness().leaseNs();
        if (voter.leaseRequests().isSteady(broker.incarnation(), lastingNs)) {
            require(
                    !isShown,
                    () -> "health invents a broken link from broker " + broker.id() + " to voter " + voter.id());
        } else if (voter.leaseRequests().isSilent(broker.incarnation(), lastingNs)
                && controller.heartbeats().isSteady(broker.id(), GroundTruth.REPORTED_NS, leaseNs / 2)) {
            require(
                    isShown,
                    () -> "health omits the broken link from broker " + broker.id() + " to voter " + voter.id());
        }
    }

    private void require(boolean holds, Supplier<String> otherwise) {
        cluster.invariants().judge(21, holds, otherwise);
    }
}
