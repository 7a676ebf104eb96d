package io.muster;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.awaitility.Awaitility.await;

import io.muster.agent.Ownership;
import io.muster.agent.Workload;
import io.muster.client.Answers;
import io.muster.client.ResourceSpec;
import io.muster.client.status.StatusWatch;
import io.muster.config.NodeKeys;
import io.muster.config.ports.PortBlock;
import io.muster.rpc.v1.Finding;
import io.muster.rpc.v1.StatusReport;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Random;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

/** A broker between two clusters of one name. Each has a sole voter with node id 1. */
@Timeout(180)
@Tag("gate")
class SameNameTest implements Workload {
    private static final Duration SOON = Duration.ofSeconds(60);
    private static final int STAGING = 1;
    private static final int PRODUCTION = 2;

    @TempDir
    Path dir;

    @AutoClose
    private final PortBlock ports = PortBlock.claim(new Random());

    private final List<Muster> members = new ArrayList<>();
    private final AtomicInteger led = new AtomicInteger();

    @AfterEach
    void stop() {
        members.forEach(Muster::kill);
    }

    @Test
    void aBrokerJoinsTheOtherClusterOnlyAfterItsRecordIsDeleted() throws Exception {
        unfenced(voter(STAGING));
        Muster production = unfenced(voter(PRODUCTION));
        unfenced(broker(STAGING)).close();

        assertThat(refusal(broker(PRODUCTION))).contains("different metadata log", "'orders'", "joined.properties");
        assertThat(Answers.await(production.admin().listBrokers()).getBrokersList())
                .isEmpty();

        Files.delete(dir.resolve("broker/joined.properties"));
        unfenced(broker(PRODUCTION));
    }

    @Test
    void aDurableBrokerSkipsAForeignServerAndHealthIsCritical() throws Exception {
        Muster staging = unfenced(voter(STAGING));
        unfenced(voter(PRODUCTION));
        Muster first = unfenced(
                broker(STAGING).resource("r", ResourceSpec.of(1, 1).durable().withUncleanElection()));
        await().atMost(SOON).until(() -> led.get() == 1);
        first.close();

        Muster second = unfenced(broker(PRODUCTION, STAGING));
        await().atMost(SOON).until(() -> led.get() == 1);

        for (Muster member : List.of(second, staging)) {
            StatusWatch watch = new StatusWatch(member.admin());
            await().atMost(SOON).untilAsserted(() -> {
                StatusReport report = watch.whole();
                assertThat(report.getHealth()).isEqualTo(Finding.Severity.CRITICAL);
                assertThat(report.getFindings(0).getSentence())
                        .contains("name 'orders'", address(STAGING), address(PRODUCTION));
            });
        }
    }

    @Test
    void aMistypedNameCanBeCorrectedUntilTheBrokerHasJoined() throws Exception {
        unfenced(voter(STAGING));
        assertThat(refusal(broker(STAGING).set("cluster.name", "Orders")))
                .contains("cluster.name", "'Orders'", "'orders'");
        unfenced(broker(STAGING)).close();
        assertThatThrownBy(() -> join(broker(STAGING).set("cluster.name", "Orders")))
                .hasMessageContaining("cannot be renamed");
    }

    private Muster.Builder voter(int cluster) {
        return node(1, "voter-" + cluster)
                .set("process.roles", "controller")
                .set("controller.quorum.voters", "1@" + address(NodeKeys.LISTENER_PORT_DISTANCE + cluster));
    }

    /** With its even id, it tries the first of two servers first. */
    private Muster.Builder broker(int... clusters) {
        return node(4, "broker")
                .set("process.roles", "broker")
                .set("listener", address(4))
                .set(
                        "controller.quorum.bootstrap.servers",
                        IntStream.of(clusters).mapToObj(this::address).collect(Collectors.joining(",")));
    }

    private Muster.Builder node(int id, String directory) {
        return Muster.builder()
                .set("cluster.name", "orders")
                .set("node.id", Integer.toString(id))
                .set("log.dir", dir.resolve(directory).toString())
                .shutdownHook(false)
                .onFailure(exit -> {});
    }

    private String address(int index) {
        return "127.0.0.1:" + ports.port(index);
    }

    private String refusal(Muster.Builder builder) throws InterruptedException {
        return join(builder).awaitExit(SOON).orElseThrow().reason();
    }

    private Muster unfenced(Muster.Builder builder) throws InterruptedException {
        Muster member = join(builder);
        assertThat(member.awaitUnfenced(SOON)).isTrue();
        return member;
    }

    private Muster join(Muster.Builder builder) {
        Muster member = builder.handlesAll().join(this);
        members.add(member);
        return member;
    }

    @Override
    public void lead(Ownership ownership) {
        led.incrementAndGet();
    }

    @Override
    public void release(Ownership ownership, Duration timeLeft) {
        led.decrementAndGet();
    }
}
