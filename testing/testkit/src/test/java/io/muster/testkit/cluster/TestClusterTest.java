package io.muster.testkit.cluster;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.muster.MemberState;
import io.muster.agent.Ownership;
import io.muster.agent.Workload;
import io.muster.client.Answers;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.CopyOnWriteArrayList;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;

@Timeout(120)
@Tag("gate")
class TestClusterTest {
    /** What the members were told, in order. */
    private final List<String> calls = new CopyOnWriteArrayList<>();

    private final class Orders implements Workload {
        private final int node;

        Orders(int node) {
            this.node = node;
        }

        @Override
        public void lead(Ownership ownership) {
            calls.add(node + " leads");
        }

        @Override
        public void release(Ownership ownership, Duration timeLeft) {
            calls.add(node + " releases");
        }
    }

    @MusterTest(nodes = 3)
    void anotherLeadsAfterACrashAndTheFirstOneComesBack(TestCluster cluster) {
        cluster.joinAll(Orders::new);
        cluster.create("orders", 1, 2);
        int first = cluster.leaderOf("orders", 0);

        cluster.kill(first);
        int second = cluster.leaderOf("orders", 0);
        assertThat(second).isNotEqualTo(first);
        assertThat(calls).containsExactly(first + " leads", first + " releases", second + " leads");

        cluster.restart(first);
        cluster.await("the preferred replica leads again", () -> cluster.leaderOf("orders", 0) == first);
        assertThat(calls).endsWith(second + " leads", second + " releases", first + " leads");
    }

    @MusterTest(nodes = 4)
    void aMemberThatIsCutOffLosesItsWorkAndComesBack(TestCluster cluster) {
        cluster.joinAll(Orders::new);
        cluster.create("orders", 4, 2);
        cluster.cut(4); // it does not vote
        cluster.await("node 4 leads nothing", () -> cluster.member(4).state() != MemberState.ACTIVE);
        for (int partition = 0; partition < 4; partition++) {
            assertThat(cluster.leaderOf("orders", partition)).isNotEqualTo(4);
        }
        assertThat(calls).contains("4 releases");
        cluster.heal(4);
        cluster.awaitActive();
        cluster.await("node 4 leads again", () -> calls.lastIndexOf("4 leads") > calls.indexOf("4 releases"));
    }

    @MusterTest(nodes = 3)
    void theControllerFencesItsOwnBrokerIfThatIsCutOff(TestCluster cluster) {
        cluster.joinAll(Orders::new);
        cluster.create("orders", 3, 2);
        int controller = cluster.controller();

        cluster.cut(controller);

        cluster.await("it releases", () -> calls.contains(controller + " releases"));
        for (int partition = 0; partition < 3; partition++) {
            assertThat(cluster.leaderOf("orders", partition)).isNotEqualTo(controller);
        }
        assertThat(cluster.controller()).isEqualTo(controller);
    }

    @MusterTest(nodes = 3)
    void theLossOfTheControllerIsSurvived(TestCluster cluster) {
        cluster.joinAll(Orders::new);
        int controller = cluster.controller();
        cluster.kill(controller);
        assertThat(cluster.controller()).isNotEqualTo(controller);
        cluster.create("orders", 4, 2);
        assertThat(cluster.toString())
                .contains("node " + controller + ": killed", ": ACTIVE, leads orders/")
                .doesNotContain("nobody");
    }

    @Test
    void aMemberThatStopsHandsOver() {
        try (TestCluster cluster = TestCluster.start(2, Orders::new);
                TestCluster other = TestCluster.of(1)) {
            cluster.create("orders", 2, 2);
            assertThat(other.join(1, new Orders(1)).nodeId()).isEqualTo(1);
            other.awaitActive();

            cluster.stop(2);
            assertThat(cluster.leaderOf("orders", 0)).isEqualTo(1);
            assertThat(cluster.leaderOf("orders", 1)).isEqualTo(1);
        }
    }

    @MusterTest(nodes = 3)
    void anEntrySurvivesTheCrashOfTheControllerAndOfTheOwner(TestCluster cluster) {
        cluster.joinAll();
        int controller = cluster.controller();
        int first = controller % 3 + 1;
        int second = first % 3 + 1;
        cluster.member(first).enter("primary", new Orders(first));
        assertThat(cluster.leaderOf("primary", 0)).isEqualTo(first);
        assertThat(cluster.toString()).contains("leads primary/0");
        cluster.member(second).enter("primary");
        cluster.await("both have entered", () -> candidates(cluster).size() == 2);

        cluster.kill(controller);
        cluster.restart(controller);
        cluster.awaitActive();
        assertThat(candidates(cluster)).containsExactlyInAnyOrder(first, second);
        assertThat(cluster.leaderOf("primary", 0)).isEqualTo(first);

        cluster.kill(first);
        assertThat(cluster.leaderOf("primary", 0)).isEqualTo(second);
        assertThat(calls).endsWith(first + " leads", first + " releases");
    }

    private static List<Integer> candidates(TestCluster cluster) {
        return Answers.await(cluster.admin().describeResource("primary"))
                .getResource()
                .getCandidatesList();
    }

    @Test
    void aWaitThatFailsShowsTheCluster() {
        try (TestCluster cluster = TestCluster.of(3)) {
            Thread.currentThread().interrupt();
            assertThatThrownBy(() -> cluster.await("the moon is led", () -> false))
                    .isInstanceOf(AssertionError.class)
                    .hasMessageContainingAll("until the moon is led.", "node 3: not started");
            assertThat(Thread.interrupted()).isTrue();
            assertThatThrownBy(() -> cluster.kill(2)).hasMessageContaining("Node 2 is not running");
            assertThatThrownBy(() -> cluster.restart(2)).hasMessageContaining("never started");
            assertThatThrownBy(() -> cluster.join(4, new Orders(4))).hasMessageContaining("the nodes 1 to 3, not 4");
        }
    }

    @MusterTest(nodes = 3)
    void theWorkOfAKilledControllerWaitsForNoTimeout(TestCluster cluster) {
        cluster.joinAll(Orders::new);
        cluster.create("orders", 3, 2);
        int killed = cluster.controller();
        cluster.kill(killed);

        for (int partition = 0; partition < 3; partition++) {
            assertThat(cluster.leaderOf("orders", partition)).isNotEqualTo(killed);
        }
        assertThat(Answers.await(cluster.admin().listBrokers()).getBrokersList())
                .filteredOn(broker -> broker.getId() == killed)
                .singleElement()
                .satisfies(broker -> assertThat(broker.getReason()).startsWith("It released all its partitions"));
    }
}
