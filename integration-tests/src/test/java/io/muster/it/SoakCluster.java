package io.muster.it;

import static org.assertj.core.api.Assertions.assertThat;

import io.muster.it.soak.NodeFiles;
import io.muster.it.soak.Sample;
import io.muster.it.soak.SoakNode;
import io.muster.it.soak.SoakReport;
import io.muster.log.v1.BrokerState;
import io.muster.rpc.v1.PartitionPhase;
import io.muster.rpc.v1.TransferControllerRequest;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.function.Consumer;

/**
 * The nodes of {@code SoakIT}: three voters and two brokers that run the replicated example. A restart would hide a leak, so the
 * controller and one broker keep their processes while the levels are measured. Not thread-safe.
 */
public final class SoakCluster {
    public static final int VOTERS = 3;
    public static final int CONTROLLER = 1;
    public static final List<Integer> ALL = List.of(1, 2, 3, 4, 5);
    public static final List<Integer> RESTARTED = List.of(2, 3, 5);

    /** The soak may share its processors with other work. */
    public static final Duration PATIENCE = Duration.ofMinutes(5);

    /** The heap gives the smallest log segments. Netty starts its threads lazily, two for each processor. Dead objects must not count. */
    private static final String JVM_OPTIONS =
            "-Xms64m -Xmx256m -XX:ActiveProcessorCount=2 -XX:MarkSweepDeadRatio=0 -XX:+ExitOnOutOfMemoryError";

    private record Host(NodeProcess process, NodeFiles files, int port, int usagePort) {}

    private final List<Host> hosts = new ArrayList<>();
    private final ProcessCluster cluster;
    private final Path exampleClasses;
    private final SoakReport report;
    private int version = 1;

    public SoakCluster(ProcessCluster cluster, Path exampleClasses, SoakReport report) throws IOException {
        this.cluster = cluster;
        this.exampleClasses = exampleClasses;
        this.report = report;
        cluster.setPatience(PATIENCE);
        for (NodeProcess node : cluster.nodes()) {
            Path data = Files.createDirectories(node.dir().resolveSibling("messages-" + node.id()));
            hosts.add(new Host(node, new NodeFiles(node.dir(), data), cluster.freePort(), cluster.freePort()));
        }
    }

    public void startAll() {
        ALL.forEach(this::launch);
        awaitSettled();
    }

    private void launch(int id) {
        Host host = hosts.get(id - 1);
        host.process().setEnvironment(Map.of("_JAVA_OPTIONS", JVM_OPTIONS, "MUSTER_BROKER_VERSION", "v" + version));
        host.process()
                .startInside(
                        SoakNode.class,
                        host.files().dataDir().toString(),
                        Integer.toString(host.port()),
                        Integer.toString(host.usagePort()),
                        exampleClasses.toString());
    }

    private void whileFenced(String action, int id, Consumer<NodeProcess> fault, Runnable meanwhile) {
        report.progress(action + " node " + id);
        fault.accept(cluster.node(id));
        cluster.awaitState(BrokerState.FENCED, id);
        meanwhile.run();
    }

    private void start(int id) {
        launch(id);
        awaitSettled();
        assertThat(cluster.broker(id).getApplicationVersion()).isEqualTo("v" + version);
    }

    private void stop(int id) {
        cluster.awaitCanStop(id);
        cluster.node(id).terminate();
        cluster.node(id).awaitExit((int) PATIENCE.toSeconds());
    }

    /** Restarts these nodes one by one, with a new version of the application. */
    public void deploy(List<Integer> ids) {
        version++;
        report.progress("Deploying v" + version + " to nodes " + ids);
        for (int id : ids) {
            stop(id);
            start(id);
        }
    }

    /** Runs {@code meanwhile} between the node's fence and its restart. */
    public void kill(int id, Runnable meanwhile) {
        whileFenced("Killing", id, NodeProcess::kill, meanwhile);
        start(id);
    }

    /** Runs {@code meanwhile} between the node's fence and its resumption. */
    public void pause(int id, Runnable meanwhile) {
        whileFenced("Pausing", id, NodeProcess::pause, meanwhile);
        cluster.node(id).resume();
        awaitSettled();
    }

    /** Gives the role back to {@link #CONTROLLER} after an election. A transfer names no target, so the third voter is stopped for it. */
    public void restoreController() {
        int current = cluster.controllerId();
        if (current == CONTROLLER) {
            return;
        }
        report.progress("Transferring the controller role from node " + current + " to node " + CONTROLLER);
        int third = current == 2 ? 3 : 2;
        stop(third);
        cluster.awaitThat("node " + CONTROLLER + " is the controller", () -> {
            if (cluster.controllerId() != CONTROLLER) {
                cluster.tryController(
                        admin -> admin.transferController(TransferControllerRequest.getDefaultInstance()));
            }
            return cluster.controllerId() == CONTROLLER;
        });
        start(third);
    }

    /** Waits until all brokers are unfenced, and each partition has a leader and only ready replicas. */
    public void awaitSettled() {
        cluster.nodes()
                .forEach(node -> assertThat(node.isAlive())
                        .as(() -> "node " + node.id() + " is running\n" + node.tail())
                        .isTrue());
        cluster.awaitUnfenced(ALL.stream().mapToInt(Integer::intValue).toArray());
        cluster.awaitThat(
                "all replicas are ready",
                () -> cluster.partitions().stream()
                        .allMatch(partition -> partition.getPhase() == PartitionPhase.STEADY
                                && partition.getReadyCount() == partition.getReplicasCount()));
    }

    public void awaitDroppedExcept(String topic) {
        for (Host host : hosts) {
            cluster.awaitThat(
                    "the replicas of deleted topics are dropped from "
                            + host.files().dataDir(),
                    () -> host.files().replicasExcept(topic).isEmpty());
        }
    }

    /** Takes no sample after an election, because a follower has fewer threads than a controller. */
    public void sample(boolean isWarm) throws IOException {
        if (cluster.controllerId() != CONTROLLER) {
            return;
        }
        for (int id : ALL) {
            Host host = hosts.get(id - 1);
            if (RESTARTED.contains(id)) {
                report.sample(id, Sample.ofDisk(host.files().bytes()), isWarm);
            } else {
                String usage = SoakNode.readUsage(host.usagePort());
                report.usage(id, usage);
                report.sample(id, Sample.of(host.files().bytes(), usage), isWarm);
            }
        }
    }
}
