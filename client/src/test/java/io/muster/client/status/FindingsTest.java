package io.muster.client.status;

import static org.assertj.core.api.Assertions.assertThat;

import io.muster.error.ErrorCode;
import io.muster.error.MusterException;
import io.muster.log.v1.BrokerState;
import io.muster.log.v1.OperationKind;
import io.muster.rpc.v1.AddressState;
import io.muster.rpc.v1.ClusterStatus;
import io.muster.rpc.v1.Finding;
import io.muster.rpc.v1.PartitionTrouble;
import io.muster.rpc.v1.RolloutStatus;
import io.muster.rpc.v1.RolloutStatus.State;
import io.muster.rpc.v1.StatusReport;
import java.nio.file.Path;
import java.util.List;
import java.util.stream.IntStream;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.Test;

class FindingsTest {
    private static final long NOW_MS = 1_000_000_000;

    private final StatusReport.Builder report = StatusReport.newBuilder();
    private final ClusterStatus.Builder cluster = report.getClusterBuilder().setNowMs(NOW_MS);

    private @Nullable MusterException failure;

    private List<String> runbooks() {
        List<String> names = Findings.judge(report.clone(), failure, NOW_MS).getFindingsList().stream()
                .map(Finding::getRunbook)
                .toList();
        assertThat(names)
                .allSatisfy(name ->
                        assertThat(Path.of("../docs/runbooks", name + ".md")).exists());
        return names;
    }

    @Test
    void aDeadBrokerIsReportedOnceAndNotDuringItsMaintenance() {
        cluster.addBrokersBuilder().setId(4).setState(BrokerState.FENCED);
        report.addNodesBuilder().setId(4).setFailure("refused");
        assertThat(runbooks()).containsExactly("MusterBrokersFenced");
        cluster.addOperationsBuilder().setKind(OperationKind.MAINTENANCE).addBrokers(4);
        assertThat(runbooks()).isEmpty();
    }

    @Test
    void aShortenedListGivesNoTotal() {
        List<String> names = IntStream.range(0, 20).mapToObj(n -> "r" + n).toList();
        cluster.addAllPausedResources(names).addAllDormantResources(names).setDormantPartitions(2_000);

        assertThat(Findings.judge(report, failure, NOW_MS).getFindingsList())
                .extracting(Finding::getSentence)
                .satisfiesExactly(
                        paused -> assertThat(paused).startsWith("Resources r0, r1, r2, r3, r4 and others are paused"),
                        dormant -> assertThat(dormant)
                                .startsWith("Resources r0, r1, r2, r3, r4 and 1995 more are dormant"));
    }

    @Test
    void aWaitForARunningOwnerIsNotPending() {
        cluster.getObservedBuilder().setUnserved(2).setWaiting(2);

        assertThat(Findings.judge(report, failure, NOW_MS).getPending()).isEmpty();
    }

    @Test
    void whatHasNotLastedIsPendingAndNoFinding() {
        assertThat(Findings.judge(report.clone(), failure, NOW_MS).getPending()).isEmpty();
        cluster.getObservedBuilder().setUnserved(39);
        cluster.addBrokersBuilder().setId(4).setState(BrokerState.UNFENCED);

        StatusReport judged = Findings.judge(report, failure, NOW_MS);

        assertThat(judged.getFindingsList()).isEmpty();
        assertThat(judged.getPending())
                .isEqualTo(
                        "39 partitions have no serving owner right now. The controller has not heard from broker 4 yet.");
    }

    @Test
    void aNodeOfAnEarlierReleaseIsNamedWithTheUpgradeStep() {
        report.addNodesBuilder().setId(1).setVersion("0.6.0");
        report.addNodesBuilder().setId(2).setVersion("0.5.0");
        report.addNodesBuilder().setId(3).setVersion("0.10.0");

        assertThat(Findings.judge(report, failure, NOW_MS).getFindingsList())
                .singleElement()
                .extracting(Finding::getSentence)
                .asString()
                .startsWith("Node 2 ")
                .contains("stop all nodes");
    }

    @Test
    void anUncleanElectionIsShownWithoutChangingTheHealth() {
        cluster.setUncleanElections("Acknowledged writes of log/0 may be lost");
        assertThat(runbooks()).containsExactly("MusterUncleanElection");
        assertThat(Findings.judge(report.clone(), failure, NOW_MS).getHealth()).isEqualTo(Finding.Severity.HEALTHY);

        cluster.setMissingFiles("The files of log/1 are missing");
        assertThat(runbooks()).containsExactly("MusterPartitionsLeaderless", "MusterUncleanElection");
    }

    @Test
    void aResourceThatIsLedWithoutAnApplicationIsCritical() {
        cluster.setLeadersWithoutApplication("Partitions of log are not served");
        StatusReport judged = Findings.judge(report.clone(), failure, NOW_MS);

        assertThat(judged.getHealth()).isEqualTo(Finding.Severity.CRITICAL);
        assertThat(judged.getFindings(0).getSentence()).isEqualTo("Partitions of log are not served");
    }

    @Test
    void aWaitingNodeGetsItsCommandAndWarnsOnlyIfListed() {
        report.addNodesBuilder().setId(4).setListener("h4:9090").setAwaitsAddition(true);
        StatusReport spare = Findings.judge(report.clone(), failure, NOW_MS);
        assertThat(spare.getHealth()).isEqualTo(Finding.Severity.HEALTHY);
        assertThat(spare.getFindings(0).getCommand()).isEqualTo("muster quorum add-voter 4 --listener h4:9090");

        report.getNodesBuilder(0).setHasVoterList(true).addRoles("broker");
        StatusReport listed = Findings.judge(report, failure, NOW_MS);
        assertThat(listed.getHealth()).isEqualTo(Finding.Severity.WARNING);
        assertThat(listed.getFindings(0).getCommand()).isEqualTo("muster quorum add-voter 4");
    }

    @Test
    void aVoterThatListsOnlyItselfIsAWarningInALargerQuorum() {
        report.addNodesBuilder().setId(1).setFoundsAlone(true).addVoters(1);
        assertThat(runbooks()).isEmpty();
        report.getNodesBuilder(0).addVoters(2);
        StatusReport judged = Findings.judge(report, failure, NOW_MS);
        assertThat(judged.getHealth()).isEqualTo(Finding.Severity.WARNING);
        assertThat(judged.getFindings(0).getSentence()).contains("Voter 1", "List all 2 voters");
    }

    @Test
    void theNameIsThatOfTheControllersCluster() {
        cluster.getQuorumBuilder().setClusterId("b");
        report.addNodesBuilder().setId(1).setClusterId("a").setClusterName("Orders");
        report.addNodesBuilder().setId(2).setClusterId("b").setClusterName("orders");
        assertThat(Findings.judge(report, failure, NOW_MS).getClusterName()).isEqualTo("orders");
    }

    @Test
    void aReplicaShortageIsAWarning() {
        cluster.setReplicaShortage("No broker has room.");
        StatusReport judged = Findings.judge(report, failure, NOW_MS);
        assertThat(judged.getHealth()).isEqualTo(Finding.Severity.WARNING);
        assertThat(judged.getFindings(0).getSentence()).isEqualTo("No broker has room.");
    }

    @Test
    void aPausedDurableResourceIsNotHealthy() {
        cluster.addPausedDurableResources("orders");

        StatusReport judged = Findings.judge(report, failure, NOW_MS);

        assertThat(judged.getHealth()).isEqualTo(Finding.Severity.WARNING);
        assertThat(judged.getFindings(0).getSentence()).startsWith("Durable resource orders is paused");
    }

    private String firstSentence() {
        return Findings.judge(report.clone(), failure, NOW_MS).getFindings(0).getSentence();
    }

    @Test
    void brokenLinksAreNamedByBothEndsAndSummarized() {
        cluster.addBrokenLinksBuilder().setVoter(1).addBrokers(7);
        assertThat(firstSentence()).startsWith("Broker 7 cannot reach voter 1. A broker");

        cluster.addBrokenLinksBuilder()
                .setVoter(2)
                .addAllBrokers(IntStream.range(10, 310).boxed().toList());
        cluster.addBrokenLinksBuilder().setVoter(3).addBrokers(7);
        assertThat(firstSentence())
                .startsWith(
                        "Broker 7 cannot reach voters 1, 3. Brokers 10, 11, 12, 13, 14 and 295 more cannot reach voter 2.");
        assertThat(runbooks()).containsExactly("MusterLinksBroken");
    }

    @Test
    void missingReportsBlockFailoverOnlyWithoutAMajority() {
        cluster.addVotersWithoutReport(2).getQuorumBuilder().setLeaderId(1).setFailuresLeft(1);
        for (int id = 1; id <= 3; id++) {
            cluster.getQuorumBuilder().addCurrentVotersBuilder().setNodeId(id);
        }
        assertThat(firstSentence()).contains("node 1", "voter 2").doesNotContain("cannot fail over");

        cluster.addVotersWithoutReport(3);
        assertThat(firstSentence()).contains("voters 2, 3", "cannot fail over");
        assertThat(runbooks()).containsExactly("MusterVoterReportsMissing");
    }

    @Test
    void workContinuesWithoutAControllerWhileLeasesAreValid() {
        failure = new MusterException(ErrorCode.NOT_CONTROLLER, "none");
        var broker = report.addNodesBuilder().setId(4).setLeaseValid(true);
        assertThat(firstSentence())
                .contains("Work continues under a valid lease on broker 4")
                .doesNotContain("stops");

        broker.setLeaseValid(false);
        assertThat(firstSentence()).contains("stops").doesNotContain("continues");
    }

    @Test
    void slowLookupsAreNamed() {
        report.addNodesBuilder().setId(1).addSlowLookups("a.test");
        report.addNodesBuilder().setId(2).addSlowLookups("a.test").addSlowLookups("b.test");

        assertThat(Findings.judge(report, failure, NOW_MS).getFindingsList())
                .map(Finding::getSentence)
                .containsExactly(
                        "Nodes 1, 2 reported slow DNS lookups of the names a.test, b.test. Check the name servers.");
    }

    @Test
    void workThatIsNotServedComesFirst() {
        cluster.addSilentVoters(2);
        cluster.addTroublesBuilder().setKind(PartitionTrouble.Kind.PARKED).setCount(1);
        cluster.addTroublesBuilder().setKind(PartitionTrouble.Kind.LEADERLESS).setCount(9);
        report.addNodesBuilder()
                .setId(1)
                .setDiskTotalBytes(100)
                .setDiskFreeBytes(9)
                .setCertificateEndMs(NOW_MS + 1);
        assertThat(runbooks())
                .containsExactly(
                        "MusterPartitionsParked",
                        "MusterPartitionsLeaderless",
                        "MusterQuorumAtRisk",
                        "MusterDiskFull",
                        "MusterCertificateExpires");
        assertThat(Findings.judge(report, failure, NOW_MS).getHealth()).isEqualTo(Finding.Severity.CRITICAL);
    }

    @Test
    void aShortLivedCertificateIsNoFindingBeforeItsWarningTime() {
        var node = report.addNodesBuilder()
                .setId(1)
                .setCertificateEndMs(NOW_MS + 3_600_000)
                .setCertificateWarningMs(NOW_MS + 1);
        assertThat(runbooks()).isEmpty();

        node.setCertificateWarningMs(NOW_MS - 1);
        assertThat(runbooks()).containsExactly("MusterCertificateExpires");
    }

    @Test
    void replicasMayTakeAWhileToBecomeReady() {
        var trouble = cluster.addTroublesBuilder()
                .setKind(PartitionTrouble.Kind.NOT_READY)
                .setCount(5)
                .setSinceMs(NOW_MS - 60_000);
        assertThat(runbooks()).isEmpty();
        trouble.setSinceMs(NOW_MS - 3_600_000);
        assertThat(runbooks()).containsExactly("MusterReplicasNotReady");
    }

    @Test
    void aMissingFollowerWarnsAndRefusedWritesAreCritical() {
        cluster.addTroublesBuilder()
                .setKind(PartitionTrouble.Kind.UNDER_REPLICATED)
                .setCount(5)
                .setSinceMs(NOW_MS);
        assertThat(runbooks()).containsExactly("MusterUnderReplicated");
        assertThat(Findings.judge(report, failure, NOW_MS).getHealth()).isEqualTo(Finding.Severity.WARNING);

        cluster.addTroublesBuilder()
                .setKind(PartitionTrouble.Kind.BELOW_MIN_READY)
                .setCount(1)
                .setSinceMs(NOW_MS);

        assertThat(runbooks()).contains("MusterBelowMinReady");
        assertThat(Findings.judge(report, failure, NOW_MS).getHealth()).isEqualTo(Finding.Severity.CRITICAL);
    }

    @Test
    void aFencingHoldIsAWarningBecauseFailoverContinues() {
        cluster.setFencingHold("held").getObservedBuilder().setServed(1);
        assertThat(Findings.judge(report, failure, NOW_MS).getHealth()).isEqualTo(Finding.Severity.WARNING);
    }

    @Test
    void anOldAnswerIsNotJudged() {
        cluster.setFencingHold("held");
        failure = new MusterException(ErrorCode.NOT_CONTROLLER, "none");
        assertThat(runbooks()).containsExactly("MusterNoController");
    }

    @Test
    void anApplicationThatServesNothingIsNotHealthy() {
        report.addNodesBuilder().setId(1).setCallbacksHung(1).setPartitionsWaiting(1);
        assertThat(runbooks()).containsExactly("MusterCallbacksHung", "MusterPartitionsWaiting");
    }

    @Test
    void aControllerOfAnEarlierVersionIsNoOutage() {
        failure = new MusterException(ErrorCode.FAILED_PRECONDITION, "earlier");
        assertThat(Findings.judge(report, failure, NOW_MS).getHealth()).isEqualTo(Finding.Severity.WARNING);
    }

    @Test
    void quorumIsLostOnlyWithoutAMajority() {
        failure = new MusterException(ErrorCode.UNAVAILABLE, "timeout");
        report.addNodesBuilder().setId(1).addAllVoters(List.of(1, 2, 3));
        report.addNodesBuilder().setId(2).setFailure("connection refused");
        report.addNodesBuilder().setId(4);
        assertThat(Findings.judge(report.clone(), failure, NOW_MS)
                        .getFindings(0)
                        .getSentence())
                .startsWith("Quorum lost: 1 of 3 voters up.");
        report.addNodesBuilder().setId(3);
        assertThat(Findings.judge(report, failure, NOW_MS).getFindings(0).getSentence())
                .startsWith("No controller responds.")
                .doesNotContain("Start a majority");
    }

    @Test
    void votersOnNewDirectoriesAreNamedAndDoNotCountAsUp() {
        failure = new MusterException(ErrorCode.UNAVAILABLE, "timeout");
        report.addNodesBuilder().setId(1).setHasVoterList(true).addAllVoters(List.of(1, 2, 3));
        report.addNodesBuilder().setId(2).setHasVoterList(true).setAwaitsAddition(true);
        report.addNodesBuilder().setId(3).setHasVoterList(true).setAwaitsAddition(true);
        report.addNodesBuilder().setId(4).setAwaitsAddition(true); // a spare
        assertThat(Findings.judge(report.clone(), failure, NOW_MS)
                        .getFindings(0)
                        .getSentence())
                .startsWith("Quorum lost: 1 of 3 voters up.")
                .contains("The disk of voters 2, 3 is lost", "lost-majority.md")
                .doesNotContain("Start a majority");

        report.getNodesBuilder(0).clearVoters(); // restarted, so it waits for a witness and has not loaded its log
        assertThat(Findings.judge(report, failure, NOW_MS).getFindings(0).getSentence())
                .contains("The disk of voters 2, 3 is lost");
    }

    @Test
    void aNodeThatTheControllerHasHeardSinceIsOnlyUnreachableFromHere() {
        var broker = cluster.addBrokersBuilder()
                .setId(4)
                .setState(BrokerState.UNFENCED)
                .setLastContactMs(100);
        broker.getObservedBuilder().setUp(true);
        var node = report.addNodesBuilder().setId(4).setFailure("no such host").setConnectFailedMs(NOW_MS - 1_000);
        assertThat(Findings.judge(report.clone(), failure, NOW_MS).getHealth()).isEqualTo(Finding.Severity.HEALTHY);
        assertThat(firstSentence()).startsWith("Node 4 cannot be reached from here");

        StatusReport outdated = Findings.judge(report.clone().setPending("The controller is slow."), failure, NOW_MS);
        assertThat(outdated.getFindings(0).getSentence()).isEqualTo("Node 4 cannot be reached from here.");
        assertThat(outdated.getHealth()).isEqualTo(Finding.Severity.WARNING);

        broker.setLastContactMs(1_100);
        assertThat(firstSentence()).as("it may have just died").isEqualTo("Node 4 did not respond.");
        broker.setLastContactMs(100).setAddress(AddressState.ADDRESS_REFUSED);
        assertThat(firstSentence()).as("the controller cannot connect either").isEqualTo("Node 4 did not respond.");
        broker.clearAddress();
        node.clearConnectFailedMs();
        assertThat(firstSentence()).as("it is connected, and hangs").isEqualTo("Node 4 did not respond.");
    }

    @Test
    void aVoterWithoutABrokerIsAliveOnlyAfterTheControllerWouldHaveMissedIt() {
        cluster.getQuorumBuilder().addCurrentVotersBuilder().setNodeId(2);
        var node = report.addNodesBuilder().setId(2).setFailure("refused").setConnectFailedMs(NOW_MS - 4_000);
        assertThat(firstSentence()).isEqualTo("Node 2 did not respond.");
        node.setConnectFailedMs(NOW_MS - 6_000);
        assertThat(firstSentence()).startsWith("Node 2 cannot be reached from here");
        cluster.addSilentVoters(2);
        assertThat(firstSentence()).startsWith("Voter 2 cannot be reached.");
    }

    @Test
    void aStalledVoterIsNamed() {
        cluster.addStalledVoters(2);
        assertThat(firstSentence()).startsWith("Voter 2 stopped applying the log");
        assertThat(runbooks()).containsExactly("MusterVoterBehind");
    }

    @Test
    void aGateThatAFailureHasClosedIsShownWithoutChangingTheHealth() {
        RolloutStatus.Builder gate = addBrokerWithGate(4).setProblem("orders/0 has failed (no such column)");
        for (var state : List.of(State.WAITING, State.PROVISIONAL, State.PASSED)) {
            gate.setState(state);
            assertThat(runbooks()).as("%s", state).isEmpty();
        }

        gate.setState(State.FAILED);
        assertThat(firstSentence())
                .isEqualTo("Broker 4 has not passed the rollout gate: orders/0 has failed (no such column).");
        addBrokerWithGate(5).setState(State.FAILED_AGAIN);
        assertThat(firstSentence()).startsWith("Failures have closed the rollout gates of brokers 4, 5. Broker 4");
        assertThat(Findings.judge(report.clone(), failure, NOW_MS).getHealth()).isEqualTo(Finding.Severity.HEALTHY);

        cluster.getBrokersBuilder(0).getObservedBuilder().setUp(false);
        assertThat(firstSentence()).as("that process may have ended").startsWith("Broker 5 has not passed");
    }

    private RolloutStatus.Builder addBrokerWithGate(int id) {
        return cluster.addBrokersBuilder()
                .setId(id)
                .setState(BrokerState.UNFENCED)
                .getObservedBuilder()
                .setUp(true)
                .getVitalsBuilder()
                .getRolloutBuilder();
    }
}
