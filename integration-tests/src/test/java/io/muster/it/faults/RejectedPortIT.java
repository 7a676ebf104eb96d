package io.muster.it.faults;

import static org.assertj.core.api.Assertions.assertThat;

import io.muster.it.NodeProcess;
import io.muster.it.ProcessCluster;
import io.muster.it.lab.Skip;
import io.muster.log.v1.BrokerState;
import io.muster.rpc.v1.BrokerInfo;
import io.muster.testkit.process.NetworkLab;
import io.muster.testkit.process.NetworkLab.Direction;
import io.muster.testkit.process.NetworkLab.Refusal;
import io.muster.testkit.witness.WitnessSink;
import java.net.InetSocketAddress;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/**
 * One port of a living leader answers with resets, or with "port unreachable", in its name: a firewall rule, a proxy whose service
 * has no endpoints. Nobody may conclude that its process is gone: no election, nobody fenced, nothing owned twice.
 */
@Tag("faults-1")
class RejectedPortIT {
    private static final int VOTERS = 3;
    private static final int PARTITIONS = 24;
    private static final Duration PATIENCE = Duration.ofSeconds(120);
    /** A watch that concludes something from a refusal does so at the first or second. */
    private static final int REFUSED_TIMES = 8;

    /** Longer than a port refuses here, and than a busy machine takes: nobody is fenced for its silence. */
    private static final Map<String, String> LONG_SESSION =
            Map.of("broker.session.timeout.ms", "60000", "quorum.election.timeout.ms", "3000");

    @TempDir
    Path dir;

    @Test
    void livingLeaderIsNotDeposedWhenOneOfItsPortsRefuses() throws Exception {
        String impossible = NetworkLab.impossible().orElse("");
        Skip.unless(impossible.isEmpty(), impossible);
        try (NetworkLab lab = NetworkLab.create(VOTERS)) {
            lab.cannotReject().ifPresent(why -> Skip.unless(false, why));
            try (WitnessSink sink = WitnessSink.start(new InetSocketAddress(lab.address(0), 0));
                    ProcessCluster cluster = cluster(lab, sink)) {
                cluster.setPatience(PATIENCE);
                cluster.nodes().forEach(NodeProcess::start);
                cluster.awaitUnfenced(1, 2, 3);
                cluster.create("orders", PARTITIONS, 2);
                cluster.awaitAllLedBy(1, 2, 3);
                int leader = cluster.controllerId();
                long epoch = cluster.quorum().getLeaderEpoch();
                Map<Integer, Long> brokers = epochs(cluster);
                for (Refusal refusal : Refusal.values()) {
                    int listener = cluster.node(leader).rpcPort();
                    int raft = cluster.raftPort(leader);
                    for (List<Integer> ports : List.of(List.of(listener), List.of(raft), List.of(listener, raft))) {
                        refuse(lab, cluster, leader, ports, refusal);
                        String what = refusal + " from ports " + ports + " of node " + leader + "\n"
                                + cluster.node(leader).tail();
                        cluster.create(refusal + "-" + ports.size() + "-" + ports.get(0), 1, 2);
                        assertThat(cluster.quorum().getLeaderEpoch()).as(what).isEqualTo(epoch);
                        assertThat(cluster.controllerId()).as(what).isEqualTo(leader);
                        // each is back under the registration that it had: none was fenced, and none had to register
                        // anew
                        cluster.awaitUnfenced(1, 2, 3);
                        assertThat(epochs(cluster)).as(what).isEqualTo(brokers);
                        assertThat(sink.totals().overlaps()).as(what).isZero();
                    }
                }
            }
        }
    }

    /** No new connection to the ports of the leader comes about, and those that stand break; its own to others stand. */
    private static void refuse(
            NetworkLab lab, ProcessCluster cluster, int leader, List<Integer> ports, Refusal refusal) {
        List<Direction> directions = IntStream.rangeClosed(1, VOTERS)
                .filter(id -> id != leader)
                .mapToObj(id -> new Direction(id, leader))
                .toList();
        for (Direction direction : directions) {
            for (int port : ports) {
                lab.reject(direction, port, refusal);
            }
        }
        for (Direction direction : directions) {
            for (int port : ports) {
                lab.breakConnections(direction, port);
            }
        }
        // whoever is to conclude something from it has asked more than once; nobody dials a Raft port that is not the
        // leader's
        int listener = cluster.node(leader).rpcPort();
        if (ports.contains(listener)) {
            cluster.awaitThat(
                    "every follower was refused several times",
                    () -> directions.stream().allMatch(direction -> lab.refused(direction, listener) >= REFUSED_TIMES));
        }
        for (Direction direction : directions) {
            ports.forEach(port -> lab.accept(direction, port));
        }
    }

    private ProcessCluster cluster(NetworkLab lab, WitnessSink sink) {
        return ProcessCluster.prepare(
                dir,
                VOTERS,
                0,
                List.of("--workload", "witness", "--witness-sink", sink.address(), "--witness-interval", "50ms"),
                LONG_SESSION,
                lab);
    }

    private static Map<Integer, Long> epochs(ProcessCluster cluster) {
        return cluster.brokers().values().stream()
                .filter(broker -> broker.getState() == BrokerState.UNFENCED)
                .collect(Collectors.toMap(BrokerInfo::getId, BrokerInfo::getBrokerEpoch));
    }
}
