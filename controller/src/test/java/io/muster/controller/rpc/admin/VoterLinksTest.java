package io.muster.controller.rpc.admin;

import static org.assertj.core.api.Assertions.assertThat;

import io.muster.controller.Rig;
import io.muster.controller.decide.Voters;
import io.muster.controller.lease.Promises;
import io.muster.controller.lease.VoterStop;
import io.muster.controller.runtime.ControllerEvents;
import io.muster.controller.runtime.ControllerSettings;
import io.muster.metadata.log.memory.InMemoryQuorum;
import io.muster.metadata.log.memory.QuorumDriver;
import io.muster.rpc.v1.BrokenLinks;
import io.muster.rpc.v1.ClusterStatus;
import io.muster.rpc.v1.Heartbeat;
import io.muster.rpc.v1.PromiseReport;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.TreeSet;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

/** The status and the stop check of controller 1, when broker 7 or the controller does not reach all three voters. */
class VoterLinksTest {
    private static final Set<Integer> ALL = Set.of(1, 2, 3);

    private final InMemoryQuorum quorum = new InMemoryQuorum(new TreeSet<>(ALL), QuorumDriver.MANUAL);
    private final List<Rig> voters = ALL.stream()
            .sorted()
            .map(id -> new Rig(ControllerSettings.DEFAULTS, ControllerEvents.NONE, quorum, id))
            .toList();
    private final Rig leader = voters.get(0);
    private final Set<Integer> reachedByBroker = new TreeSet<>(ALL);
    private final Set<Integer> reporting = new TreeSet<>(Set.of(2, 3));
    private Rig.Client broker;

    @BeforeEach
    void start() {
        leader.controller.collectReportsFrom(
                onReport -> reporting.forEach(id -> onReport.accept(promises(id).report())));
        broker = leader.lead().client(7);
        pass(1_000);
    }

    @AfterEach
    void stop() {
        voters.forEach(Rig::close);
    }

    private Promises promises(int voter) {
        return voters.get(voter - 1).controller.promises();
    }

    private void pass(long ms) {
        for (long left = ms; left > 0; left -= 250) {
            broker.beatWithoutLeaseRequest(Heartbeat.newBuilder().setWantsUnfenced(true));
            reachedByBroker.forEach(id -> promises(id)
                    .open(promise -> {})
                    .onRequest(Rig.leaseRequest(7, broker.epoch).build()));
            leader.pass(250, () -> voters.forEach(voter -> voter.nowNs = leader.nowNs));
        }
    }

    private ClusterStatus status() {
        return new StatusSummary(leader.controller, () -> leader.nowNs).describe(leader.log.image());
    }

    private Optional<String> objection(Integer... nodes) {
        leader.nowNs++;
        var answer =
                new RunningVoters(leader.controller).leaseObjection(new Voters(ALL, ALL), List.of(nodes), leader.nowNs);
        leader.settle();
        return answer.join();
    }

    @Test
    void aBrokenLinkIsShownAndProtectsTheOtherVoters() {
        reachedByBroker.remove(2);
        pass(4_000);

        assertThat(status().getBrokenLinksList())
                .containsExactly(
                        BrokenLinks.newBuilder().setVoter(2).addBrokers(7).build());
        assertThat(objection(3)).contains("broker 7 would lose its lease, which is not renewed by voter 2");
        assertThat(objection(2)).isEmpty();
        assertThat(objection(3, 7)).isEmpty();

        reachedByBroker.add(2);
        pass(250);
        assertThat(objection(3)).isEmpty();
        assertThat(status().getBrokenLinksList()).isEmpty();
    }

    @Test
    void aBrokerThatNoVoterHearsDelaysNoStop() {
        reachedByBroker.clear();
        pass(2_000);

        assertThat(leader.brokerState(7).isUnfenced()).isTrue();
        assertThat(objection(3)).isEmpty();
    }

    @Test
    void aReportFromBeforeTheQuestionDoesNotCount() {
        reporting.remove(2);
        long askedNs = leader.nowNs + 1;
        pass(500);

        var stop = new VoterStop(
                leader.log.image(),
                ALL,
                List.of(3),
                leader.controller.liveness().reportsSince(askedNs));
        assertThat(stop.isComplete()).isFalse();
        assertThat(stop.objection()).contains("the controller has no lease report from voter 2");
    }

    @Test
    void aMissingReportIsShownOnlyForARunningVoter() {
        reporting.remove(2);
        pass(4_000);
        assertThat(status().getVotersWithoutReportList()).containsExactly(2);

        quorum.crash(2);
        assertThat(status().getVotersWithoutReportList()).isEmpty();
    }

    @Test
    void aVoterThatAppliesNothingIsShownAndToleratesNoFailure() {
        PromiseReport frozen = promises(2).report();
        leader.controller.collectReportsFrom(onReport -> {
            onReport.accept(reporting.contains(2) ? promises(2).report() : frozen);
            onReport.accept(promises(3).report());
        });
        reporting.remove(2);
        pass(4_000);
        assertThat(status().getStalledVotersList()).as("an idle log").isEmpty();

        leader.new Client(8).register();
        pass(2_000);
        assertThat(status().getStalledVotersList()).isEmpty();
        pass(2_000);
        assertThat(status().getStalledVotersList()).containsExactly(2);
        assertThat(status().getQuorum().getFailuresLeft()).isZero();

        reporting.add(2);
        pass(1_000);
        assertThat(status().getStalledVotersList()).isEmpty();
        assertThat(status().getQuorum().getFailuresLeft()).isOne();
    }
}
