package io.muster.controller.decide.copies;

import static io.muster.metadata.image.PartitionState.NONE;
import static java.util.Objects.requireNonNull;
import static org.assertj.core.api.Assertions.assertThat;

import io.muster.controller.decide.CopyReports;
import io.muster.controller.decide.Decider;
import io.muster.controller.decide.Evidence;
import io.muster.controller.decide.cluster.Bootstrap;
import io.muster.controller.decide.handover.ChangeReadySets;
import io.muster.controller.decide.handover.GrantLeaderless;
import io.muster.controller.decide.handover.ReportReleased;
import io.muster.controller.decide.handover.ReportWritten;
import io.muster.log.v1.FailurePolicy;
import io.muster.log.v1.Record;
import io.muster.metadata.image.Applied;
import io.muster.metadata.image.DataIds;
import io.muster.metadata.image.PartitionState;
import io.muster.metadata.image.broker.HandledResources;
import io.muster.rpc.v1.CopyReport;
import io.muster.rpc.v1.CopyReport.Presence;
import io.muster.rpc.v1.ReadyChange;
import io.muster.rpc.v1.Registration;
import io.muster.rpc.v1.ReplicaPosition;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.Map;
import java.util.Random;
import java.util.Set;
import java.util.TreeMap;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** Random histories of one replicated partition with replicas that lack its code, checked against the true logs. */
@Tag("gate")
class UndeployedReplicaPropertyTest {
    private static final HandledResources OLD = HandledResources.only(Set.of("other"));
    private static final List<Integer> IDS = List.of(1, 2, 3);
    private int clean;
    private int pastUndeployed;
    private int writes;

    private static final class Node {
        HandledResources code = HandledResources.ALL;
        boolean isUp = true;
        boolean seesFiles = true;
        boolean hasRestarted;
        String dataId = "data";
        /** The leader epoch of each entry. */
        List<Long> log = new ArrayList<>();

        @Override
        public String toString() {
            return log + (seesFiles ? "" : " hidden") + (isUp ? "" : " down") + " " + code;
        }

        boolean runs() {
            return isUp && code.equals(HandledResources.ALL);
        }

        boolean hasNeverRun() {
            return !hasRestarted && !code.equals(HandledResources.ALL);
        }

        List<Long> visible() {
            return seesFiles ? log : List.of();
        }

        long lastEpoch() {
            return visible().isEmpty() ? 0 : log.get(log.size() - 1);
        }
    }

    private final class History implements Evidence, CopyReports {
        final Random random;
        final Map<Integer, Node> nodes = new TreeMap<>();
        final List<String> steps = new ArrayList<>();
        final Decider decider = new Decider();
        final DurableCluster cluster;
        List<Long> acknowledged = List.of();
        int starts;

        History(long seed) {
            random = new Random(seed * 0x9E3779B97F4A7C15L);
            steps.add("seed " + seed);
            boolean isUpgraded = random.nextInt(3) == 0;
            decider.run(new Bootstrap("cluster-a"));
            IDS.forEach(id -> nodes.put(id, new Node()));
            node(3).code = random.nextBoolean() ? OLD : HandledResources.NONE;
            node(2).code = random.nextInt(3) == 0 ? OLD : HandledResources.ALL;
            // A log from below format level 7 has elected its leaders without knowing the workloads.
            IDS.forEach(id -> decider.join(
                    isUpgraded ? process(id).toBuilder().clearWorkload().build() : process(id)));
            cluster = new DurableCluster(
                    decider,
                    1,
                    3,
                    FailurePolicy.newBuilder().setReplicated(true).setMinReady(1 + random.nextInt(3)));
            if (isUpgraded) {
                IDS.forEach(id -> decider.storeWorkload(id, node(id).code.toRecord()));
            }
            steps.add("upgraded " + isUpgraded + " " + describe());
            decider.reports(this, this);
            decider.onApplied(this::check);
        }

        Node node(int id) {
            return requireNonNull(nodes.get(id));
        }

        Registration process(int id) {
            Node node = node(id);
            return Decider.record(id, "", 100, "start-" + starts++).toBuilder()
                    .setWorkload(node.code.toRecord())
                    .setDataId(node.dataId)
                    .build();
        }

        String describe() {
            PartitionState s = cluster.at(0);
            return "leader " + s.leader() + " replicas " + s.replicaList() + " ready "
                    + Arrays.toString(s.readyBrokers())
                    + " eligible " + Arrays.toString(s.brokersIn(s.eligibleMask())) + " min " + s.minReady()
                    + " logs " + nodes;
        }

        void check(Applied applied) {
            PartitionState before = applied.before().partitionAt(cluster.at(0).slot());
            PartitionState after = cluster.at(0);
            if (after.leader() == NONE || after.leaderEpoch() == before.leaderEpoch()) {
                return;
            }
            steps.add("   " + applied.batch().getCause().getSentence());
            Node leader = node(after.leader());
            String story = String.join("\n", steps) + "\n" + describe();
            if (applied.batch().getRecordsList().stream().anyMatch(Record::hasUncleanElection)) {
                for (Node other : nodes.values()) {
                    boolean isNewer = other.lastEpoch() > leader.lastEpoch()
                            || (other.lastEpoch() == leader.lastEpoch()
                                    && other.visible().size() > leader.visible().size());
                    assertThat(other.isUp && isNewer).as(story).isFalse();
                }
                if (before.replicaList().stream().map(this::node).anyMatch(Node::hasNeverRun)) {
                    assertThat(applied.batch().getCause().getSentence())
                            .as(story)
                            .contains("(never had the code)");
                    pastUndeployed++;
                }
                acknowledged = List.of();
            } else {
                clean++;
                assertThat(leader.visible().size()).as(story).isGreaterThanOrEqualTo(acknowledged.size());
                assertThat(leader.visible().subList(0, acknowledged.size()))
                        .as(story)
                        .isEqualTo(acknowledged);
            }
            copy(leader, leader);
        }

        void copy(Node from, Node to) {
            to.log = new ArrayList<>(from.visible());
            to.seesFiles = true;
        }

        void step() {
            int id = 1 + random.nextInt(random.nextInt(6) == 0 ? 3 : 2);
            Node node = node(id);
            PartitionState s = cluster.at(0);
            boolean isLed = s.leader() != NONE && node(s.leader()).runs();
            int kind = random.nextInt(10);
            String what;
            if (!node.isUp && kind < 7) {
                what = restart(id, node);
            } else if (kind < 2) {
                node.isUp = false;
                cluster.kill(id);
                what = "kill " + id;
            } else if (kind < 4 && isLed) {
                int follower = 1 + random.nextInt(3);
                ReadyChange.Builder change = ReadyChange.newBuilder()
                        .setResourceId(s.resource().id())
                        .setLeaderEpoch(s.leaderEpoch())
                        .setVersion(s.version());
                if (follower == s.leader() || !s.hasReplica(follower)) {
                    return;
                } else if (s.isReady(follower)) {
                    change.addEvictedBuilder().setBrokerId(follower).setReason("it lags");
                } else if (node(follower).runs()) {
                    copy(node(s.leader()), node(follower));
                    change.addAdmittedBuilder().setBrokerId(follower).setBrokerEpoch(decider.epoch(follower));
                } else {
                    return;
                }
                decider.run(new ChangeReadySets(s.leader(), decider.epoch(s.leader()), List.of(change.build())));
                what = "evict or admit " + follower;
            } else if (kind == 4) {
                decider.balance();
                what = "balance";
            } else if (isLed
                    && !s.isBelowMinReady()
                    && Arrays.stream(s.readyBrokers()).allMatch(b -> node(b).runs())) {
                Node leader = node(s.leader());
                leader.log.add(s.leaderEpoch());
                Arrays.stream(s.readyBrokers()).forEach(b -> copy(leader, node(b)));
                acknowledged = List.copyOf(leader.log);
                decider.run(new ReportWritten(
                        s.leader(),
                        decider.epoch(s.leader()),
                        List.of(cluster.refs(0).addLeaderEpochs(s.leaderEpoch()).build())));
                writes++;
                what = "write";
            } else {
                return;
            }
            steps.add(what + " -> " + describe());
            s = cluster.at(0);
            if (s.releasing() != NONE && node(s.releasing()).isUp) {
                decider.run(
                        new ReportReleased(s.releasing(), decider.epoch(s.releasing()), List.of(ReportReleased.of(s))));
            }
            decider.run(new GrantLeaderless());
        }

        String restart(int id, Node node) {
            boolean isUnclean = random.nextBoolean();
            if (isUnclean) {
                node.dataId = DataIds.afterUncleanStop(node.dataId, "" + starts);
                if (!node.log.isEmpty() && random.nextBoolean()) {
                    node.log.remove(node.log.size() - 1);
                }
            }
            node.code = random.nextInt(5) == 0 ? OLD : HandledResources.ALL;
            node.seesFiles = random.nextInt(6) > 0;
            node.hasRestarted = true;
            decider.advance(3_600_000);
            cluster.register(process(id));
            if (!node.seesFiles && cluster.at(0).expectsFiles(id)) {
                cluster.report(
                        id,
                        CopyReport.newBuilder().setPresence(Presence.MISSING).setAwaitsCorrection(true));
            }
            node.isUp = true;
            cluster.unfence(id);
            return "restart " + id + (isUnclean ? " unclean" : "");
        }

        @Override
        public boolean isResponding(int id) {
            return node(id).isUp;
        }

        @Override
        public boolean confirmsCopy(PartitionState s, int id) {
            return node(id).runs();
        }

        @Override
        public boolean hasReported(int id) {
            return node(id).isUp;
        }

        @Override
        public boolean isExhaustive(int id) {
            return true;
        }

        @Override
        public List<Integer> storing(String resource, int from) {
            return List.of();
        }

        @Override
        public Map<Integer, CopyReport> copies(PartitionState s) {
            Map<Integer, CopyReport> copies = new TreeMap<>();
            nodes.forEach((id, node) -> {
                if (s.hasReplica(id)
                        && (node.runs() || (node.isUp && !node.visible().isEmpty()))) {
                    copies.put(
                            id,
                            CopyReport.newBuilder()
                                    .setLeaderEpoch(s.leaderEpoch())
                                    .setPresence(node.seesFiles ? Presence.STORED : Presence.MISSING)
                                    .build());
                }
            });
            return copies;
        }

        @Override
        public List<ReplicaPosition> positions(PartitionState s) {
            return s.replicaList().stream()
                    .filter(id -> node(id).runs())
                    .map(id -> ReplicaPosition.newBuilder()
                            .setBrokerId(id)
                            .setLastEpoch(node(id).lastEpoch())
                            .setPosition(node(id).visible().size())
                            .build())
                    .toList();
        }
    }

    @Test
    void aStaleReplicaLeadsOnlyByARecordedElectionOfTheBestRunningCopy() {
        for (int seed = 0; seed < Integer.getInteger("muster.property.seeds", 500); seed++) {
            History history = new History(seed);
            for (int i = 0; i < 60; i++) {
                history.step();
            }
        }
        assertThat(List.of(clean, pastUndeployed, writes)).doesNotContain(0);
    }
}
