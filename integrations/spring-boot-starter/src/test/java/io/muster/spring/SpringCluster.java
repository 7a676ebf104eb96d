package io.muster.spring;

import static org.assertj.core.api.Assertions.assertThat;

import io.muster.client.Answers;
import io.muster.client.MusterAdmin;
import io.muster.client.status.StatusWatch;
import io.muster.config.NodeKeys;
import io.muster.config.ports.PortBlock;
import io.muster.rpc.v1.Finding;
import io.muster.rpc.v1.ListPartitionsRequest;
import io.muster.rpc.v1.StatusReport;
import io.muster.spring.SpringNode.Event;
import java.nio.file.Path;
import java.time.Duration;
import java.util.Comparator;
import java.util.List;
import java.util.Random;
import java.util.function.IntFunction;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import org.awaitility.Awaitility;
import org.awaitility.core.ConditionFactory;

/** Three Spring processes that all vote, with the default timeouts. */
final class SpringCluster implements AutoCloseable {
    static final Duration TIMEOUT = Duration.ofSeconds(60);

    private final PortBlock ports = PortBlock.claim(new Random());
    final List<SpringNode> nodes;
    final MusterAdmin admin;

    SpringCluster(Path dir, String ticks) {
        String voters = eachNode(id -> id + "@" + address(NodeKeys.LISTENER_PORT_DISTANCE + id));
        nodes = IntStream.rangeClosed(1, 3)
                .mapToObj(id -> new SpringNode(
                        id,
                        dir.resolve(id + ".log"),
                        List.of(
                                "--ticks=" + ticks,
                                "--muster.cluster.name=jobs",
                                "--muster.controller.quorum.voters=" + voters,
                                "--muster.node.id=" + id,
                                "--muster.log.dir=" + dir.resolve("node-" + id))))
                .toList();
        admin = MusterAdmin.connect(eachNode(this::address));
    }

    private static String eachNode(IntFunction<String> text) {
        return IntStream.rangeClosed(1, 3).mapToObj(text).collect(Collectors.joining(","));
    }

    private String address(int port) {
        return PortBlock.HOST + ":" + ports.port(port);
    }

    static ConditionFactory await(String what) {
        return Awaitility.await(what).atMost(TIMEOUT).ignoreExceptions();
    }

    void start(String profiles) {
        for (SpringNode node : nodes) {
            node.profiles = profiles;
            node.start();
        }
        awaitHealthy();
    }

    SpringNode node(int id) {
        return nodes.get(id - 1);
    }

    /** Sends SIGTERM, and starts this version after the exit. */
    void restart(SpringNode node, String profiles) {
        node.terminate();
        assertThat(node.awaitExit(TIMEOUT)).isTrue();
        node.profiles = profiles;
        node.start();
    }

    /** Returns the sentences of the notes. */
    List<String> awaitHealthy() {
        StatusWatch status = new StatusWatch(admin);
        StatusReport report = await("all nodes are healthy")
                .pollInterval(Duration.ofMillis(500))
                .until(
                        status::whole,
                        now -> now.getHealth() == Finding.Severity.HEALTHY
                                && now.getCluster().getBrokersCount() == nodes.size()
                                && now.getCluster().getObserved().getUnserved() == 0);
        return report.getFindingsList().stream().map(Finding::getSentence).toList();
    }

    SpringNode owner(String resource) {
        ListPartitionsRequest request =
                ListPartitionsRequest.newBuilder().setResource(resource).build();
        return node(await(resource + " has an owner")
                .pollDelay(Duration.ZERO)
                .until(
                        () -> Answers.await(admin.listPartitions(request))
                                .getPartitions(0)
                                .getLeader(),
                        id -> id > 0));
    }

    /** In the order of time. */
    List<Event> events(String kind, long fromMs) {
        return nodes.stream()
                .flatMap(SpringNode::events)
                .filter(event -> event.kind().equals(kind) && event.timeMs() >= fromMs)
                .sorted(Comparator.comparingLong(Event::timeMs))
                .toList();
    }

    void awaitRun(String job) {
        long nowMs = System.currentTimeMillis();
        await("a run of " + job)
                .until(() -> events("end", nowMs).stream()
                        .anyMatch(event -> event.subject().equals(job)));
    }

    @Override
    public void close() {
        admin.close();
        for (SpringNode node : nodes) {
            node.kill();
            System.out.println("The log of node " + node.id() + ":\n" + node.output());
        }
        ports.close();
    }
}
