package io.muster;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.awaitility.Awaitility.await;

import io.muster.agent.Ownership;
import io.muster.agent.Partition;
import io.muster.agent.Workload;
import io.muster.client.Answers;
import io.muster.client.ResourceSpec;
import io.muster.config.ports.PortBlock;
import io.muster.error.ErrorCode;
import io.muster.error.MusterException;
import io.muster.routes.Leader;
import io.muster.rpc.v1.ExplainPartitionReply;
import io.muster.rpc.v1.ExplainPartitionRequest;
import io.muster.rpc.v1.PartitionPhase;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Random;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.FutureTask;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** One voter and two members that are only brokers. Each test has its own names. */
@Tag("gate")
class CandidacyTest {
    private static final Duration LONG = Duration.ofSeconds(30);
    private static final List<Muster> MEMBERS = new ArrayList<>();

    private static PortBlock ports;
    private static Muster voter;
    private static Muster second;
    private static Muster third;

    @TempDir
    static Path dir;

    private static class Calls implements Workload {
        final List<String> calls = new CopyOnWriteArrayList<>();

        @Override
        public void prepare(Partition partition) {
            calls.add("prepare");
        }

        @Override
        public void lead(Ownership ownership) {
            calls.add("lead");
        }

        @Override
        public void release(Ownership ownership, Duration timeLeft) {
            calls.add("release");
        }

        @Override
        public void drop(Partition partition) {
            calls.add("drop");
        }
    }

    private static Muster.Builder node(int id) {
        return Muster.builder()
                .set("cluster.name", "elections")
                .set("node.id", String.valueOf(id))
                .set("log.dir", dir.resolve("n" + id).toString())
                .set("listener", PortBlock.HOST + ":" + ports.port(id))
                .set("controller.quorum.bootstrap.servers", PortBlock.HOST + ":" + ports.port(1))
                .set("controller.quorum.voters", "1@" + PortBlock.HOST + ":" + ports.port(9));
    }

    private static Muster closedAtEnd(Muster member) {
        MEMBERS.add(0, member);
        return member;
    }

    @BeforeAll
    static void start() throws InterruptedException {
        ports = PortBlock.claim(new Random());
        voter = closedAtEnd(node(1).singleton("job", new Calls()).join());
        second = closedAtEnd(node(2).join());
        third = closedAtEnd(node(3).resource("orders", ResourceSpec.of(2, 1)).join(new Calls()));
        assertThat(voter.awaitBrokers(3, LONG)).isTrue();
    }

    @AfterAll
    static void stop() {
        MEMBERS.forEach(Muster::close);
        ports.close();
    }

    private static Ownership own(Candidacy candidacy) throws InterruptedException {
        return candidacy.awaitOwnership(LONG).orElseThrow();
    }

    private static int owner(Candidacy candidacy) throws InterruptedException {
        return candidacy.awaitOwner(LONG).orElseThrow().nodeId();
    }

    @Test
    void theNextCandidateContinuesFromTheCheckpointOfAnOwnerThatLeaves() throws Exception {
        try (Candidacy first = second.enter("role")) {
            assertThat(owner(first)).isEqualTo(2);
            Ownership old = first.ownership().orElseThrow();
            try (Candidacy next = third.enter("role")) {
                assertThat(owner(next)).isEqualTo(2);
                assertThat(next.awaitOwnership(Duration.ZERO)).isEmpty();

                var unused = old.saveCheckpoint("7".getBytes(UTF_8));
                first.close();

                assertThat(old.isValid()).isFalse();
                assertThat(first.awaitOwnership(LONG)).isEmpty();
                assertThat(own(next).epoch()).isGreaterThan(old.epoch());
                assertThat(own(next).checkpoint()).hasValue("7".getBytes(UTF_8));
            }
        }
    }

    @Test
    void theNextOwnerWaitsForAGuardedActionThatHasLeftTheElection() throws Exception {
        Candidacy first = second.enter("guarded");
        Ownership old = own(first);
        try (Candidacy next = voter.enter("guarded")) {
            assertThat(owner(next)).isEqualTo(2);
            old.guard(() -> {
                first.close();
                assertThat(next.awaitOwnership(Duration.ofMillis(500))).isEmpty();
                return null;
            });
            assertThat(own(next).nodeId()).isEqualTo(1);
        }
    }

    @Test
    void anOwnerThatEntersAgainYieldsToAWaitingCandidate() throws Exception {
        Candidacy first = second.enter("yield");
        own(first);
        try (Candidacy waiting = third.enter("yield")) {
            assertThat(owner(waiting)).isEqualTo(2);
            first.close();
            try (Candidacy again = second.enter("yield")) {
                assertThat(owner(again)).isEqualTo(3);
            }
        }
    }

    @Test
    void eachEntryGetsItsOwnCallsAndAHigherEpoch() throws Exception {
        long epoch = 0;
        List<Calls> workloads = new ArrayList<>();
        for (int i = 0; i < 10; i++) {
            Calls crossed = new Calls();
            second.enter("again", crossed).close();
            Calls workload = new Calls();
            workloads.add(workload);
            try (Candidacy candidacy = second.enter("again", workload)) {
                assertThat(own(candidacy).epoch()).isGreaterThan(epoch);
                epoch = own(candidacy).epoch();
                assertThat(String.join(" ", crossed.calls)).matches("(prepare( lead release)? drop)?");
            }
        }
        await().untilAsserted(() -> assertThat(workloads)
                .allSatisfy(each -> assertThat(each.calls).containsExactly("prepare", "lead", "release", "drop")));
    }

    @Test
    void anEntrySurvivesAFenceAndDoesNotTakeTheNameBack() throws Exception {
        try (Muster cut = node(4).join();
                Candidacy first = cut.enter("fence");
                Candidacy next = enterSecond(first, third)) {
            cut.cutOff(true);
            Ownership successor = own(next);
            assertThat(first.ownership()).isEmpty();

            cut.cutOff(false);
            await().atMost(LONG).until(() -> candidates("fence").equals(List.of(3, 4)));
            assertThat(successor.isValid()).isTrue();
            next.close();
            assertThat(own(first).epoch()).isGreaterThan(successor.epoch());
        }
    }

    @Test
    void anOwnerWithoutAControllerReleasesWhenItLeaves() throws Exception {
        Calls workload = new Calls();
        try (Muster cut = node(5).join()) {
            Candidacy candidacy = cut.enter("alone", workload);
            Ownership ownership = own(candidacy);
            cut.cutOff(true);
            candidacy.close();

            assertThat(ownership.isValid()).isFalse();
            await().until(() -> workload.calls.contains("release"));
            cut.cutOff(false);
        }
    }

    @Test
    void aStopReleasesTheNameAndARestartedProcessIsNoCandidate() throws Exception {
        Candidacy stopped;
        try (Muster member = node(6).join()) {
            stopped = member.enter("restart");
            own(stopped);
            assertThat(Answers.await(voter.admin().canStop(6)).getReasonsList()).isEmpty();
            assertThatThrownBy(() -> member.drain(LONG))
                    .hasMessageContaining("broker 6 owns the election restart, and no other candidate can take it");
        }
        assertThat(stopped.awaitOwnership(LONG)).isEmpty();
        try (Muster member = node(6).join()) {
            assertThat(member.awaitUnfenced(LONG)).isTrue();
            assertThat(candidates("restart")).isEmpty();
            assertThat(explain("restart").getMovement()).contains("dormant");
            assertThat(own(member.enter("restart")).nodeId()).isEqualTo(6);
        }
    }

    @Test
    void aFailureStopsCountingOnceAnotherMemberServesTheName() throws Exception {
        try (Muster failing = node(7).join();
                Candidacy first = failing.enter("gate")) {
            own(first).giveUp("its disk is full");
            await().atMost(LONG).until(() -> first.ownership().isPresent());
            try (Candidacy next = enterSecond(first, second)) {
                own(first).giveUp("its disk is full");
                Ownership successor = own(next);

                await().during(Duration.ofSeconds(2))
                        .atMost(LONG)
                        .until(() -> failing.rolloutProblem().isEmpty()
                                && failing.health().isReady());
                assertThat(successor.isValid()).isTrue();
            }
        }
    }

    @Test
    void anOperatorMovesItOnlyToACandidate() throws Exception {
        try (Candidacy first = second.enter("move");
                Candidacy next = enterSecond(first, third)) {
            assertThat(explain("move").getMovement()).contains("stays with its owner", "brokers 2", "3");
            assertThatThrownBy(() -> Answers.await(voter.admin().movePartition("move", 0, 1)))
                    .hasMessageContaining("broker 1 has not entered the election move");
            assertThatThrownBy(() -> Answers.await(voter.admin().deleteResource("move")))
                    .hasMessageContaining("it is an election");

            Answers.await(voter.admin().movePartition("move", 0, 3));
            assertThat(own(next).nodeId()).isEqualTo(3);
            assertThat(first.ownership()).isEmpty();
        }
    }

    @Test
    void aCandidateAndAMemberWithTheSingletonExcludeEachOther() throws Exception {
        await().atMost(LONG).until(() -> voter.leaderOf("job", 0).isPresent());
        try (Candidacy candidacy = second.enter("job")) {
            assertThat(owner(candidacy)).isEqualTo(1);
        }
        assertThatThrownBy(() -> voter.enter("job")).hasMessageContaining("declares job as a singleton");
    }

    @Test
    void theNameOfAnOrdinaryResourceIsRefusedAndKeepsItsWorkload() throws Exception {
        await().atMost(LONG).until(() -> third.leaderOf("orders", 0).isPresent());
        Calls workload = new Calls();
        try (Candidacy candidacy = third.enter("orders", workload)) {
            assertThatThrownBy(() -> own(candidacy))
                    .isInstanceOfSatisfying(
                            MusterException.class, e -> assertThat(e.code()).isEqualTo(ErrorCode.FAILED_PRECONDITION))
                    .hasMessageContaining("is no singleton");
            assertThat(third.health().warnings()).anyMatch(warning -> warning.startsWith("election orders: refused"));
        }
        assertThat(third.health().warnings()).noneMatch(warning -> warning.startsWith("election"));
        assertThat(workload.calls).isEmpty();
    }

    @Test
    void theHealthCheckOfAnEntryCountsUntilItIsClosed() throws Exception {
        try (Muster member = node(8).join()) {
            assertThat(member.awaitUnfenced(LONG)).isTrue();
            Candidacy candidacy = member.enter("unhealthy", new Calls() {
                @Override
                public String unhealthyReason() {
                    return "its disk hangs";
                }
            });
            await().atMost(LONG).until(() -> !member.isApplicationHealthy());
            candidacy.close();
            await().atMost(LONG).until(member::isApplicationHealthy);
        }
    }

    @Test
    void anElectionGetsNoStandby() throws Exception {
        try (Candidacy first = second.enter("standby");
                Candidacy next = enterSecond(first, third)) {
            assertThatThrownBy(() -> Answers.await(voter.admin().setReplicas(next.name(), 2)))
                    .hasMessageContaining("it is an election, which has one replica");
        }
    }

    @Test
    void theOnlyCandidateLeavesTheClusterForGood() throws Exception {
        try (Muster member = node(10).join()) {
            own(member.enter("last"));
            assertThat(member.leave(LONG).unregistered()).isTrue();
        }
    }

    @Test
    void closingEndsAWaitForRoutesThatLag() throws Exception {
        try (Muster cut = node(11).join()) {
            Candidacy candidacy = cut.enter("lagging");
            own(candidacy);
            cut.cutOff(true);
            FutureTask<Optional<Leader>> owner = new FutureTask<>(() -> candidacy.awaitOwner(Duration.ofDays(1)));
            Thread waiter = new Thread(owner);
            waiter.start();
            await().until(() -> waiter.getState() == Thread.State.TIMED_WAITING);

            candidacy.close();
            await().until(owner::isDone);
            assertThat(owner.get()).isEmpty();
            cut.cutOff(false);
        }
    }

    /** The steps of "Replace an ordinary resource" in docs/elections.md. */
    @Test
    void anElectionReplacesAnOrdinaryResourceWithoutTwoOwners() throws Exception {
        Calls old = new Calls();
        try (Muster member = node(12).resource("poller", ResourceSpec.of(1, 1).onBrokersWith(Map.of("old", "yes")))
                .set("broker.tags", "old=yes")
                .handles("poller")
                .join(old)) {
            await().atMost(LONG).until(() -> old.calls.contains("lead"));
            try (Candidacy candidacy = second.enter("poller")) {
                assertThatThrownBy(() -> own(candidacy)).hasMessageContaining("Replace an ordinary resource");

                Answers.await(voter.admin().setPaused("poller", true));
                await().atMost(LONG).until(() -> phase("poller") == PartitionPhase.LEADERLESS);
                assertThat(old.calls).endsWith("release");
                Answers.await(voter.admin().deleteResource("poller"));
                await().atMost(LONG).until(() -> candidacy.ownership().isPresent());
            }
            await().atMost(LONG).until(() -> phase("poller") == PartitionPhase.LEADERLESS);
            assertThat(member.health().isReady()).isTrue();
            assertThat(old.calls).containsOnlyOnce("lead");
        }
    }

    @Test
    void aSingletonThatWasAnElectionIsNotSaidToHaveCandidates() throws Exception {
        try (Candidacy candidacy = second.enter("former")) {
            own(candidacy);
        }
        try (Muster member = node(13).singleton("former", new Calls()).join()) {
            await().atMost(LONG)
                    .until(() -> member.leaderOf("former", 0)
                            .filter(leader -> leader.nodeId() == 13)
                            .isPresent());
            assertThatThrownBy(() -> Answers.await(voter.admin().deleteResource("former")))
                    .hasMessageContaining("it is a singleton, and its code is running on broker 13");
        }
    }

    @Test
    void badUsesAreRefusedAtOnce() {
        assertThatThrownBy(() -> second.enter("a/b")).isInstanceOf(IllegalArgumentException.class);
        try (Candidacy open = second.enter("twice")) {
            assertThatThrownBy(() -> second.enter(open.name())).hasMessageContaining("has already entered");
        }
    }

    private static Candidacy enterSecond(Candidacy first, Muster member) throws InterruptedException {
        int owner = own(first).nodeId();
        Candidacy next = member.enter(first.name());
        assertThat(owner(next)).isEqualTo(owner);
        return next;
    }

    private static List<Integer> candidates(String name) {
        return Answers.await(voter.admin().describeResource(name)).getResource().getCandidatesList();
    }

    private static PartitionPhase phase(String name) {
        return Answers.await(voter.admin().describePartition(name, 0))
                .getPartition()
                .getPhase();
    }

    private static ExplainPartitionReply explain(String name) {
        return Answers.await(voter.admin()
                .explainPartition(
                        ExplainPartitionRequest.newBuilder().setResource(name).build()));
    }
}
