package io.muster.it.faults;

import static org.assertj.core.api.Assertions.assertThat;

import io.muster.config.ports.FreePorts;
import io.muster.it.Distribution;
import io.muster.it.NodeProcess;
import io.muster.it.ProcessCluster;
import io.muster.log.v1.CauseKind;
import io.muster.rpc.v1.AddressState;
import io.muster.testkit.witness.WitnessSink;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.net.URI;
import java.net.http.HttpClient;
import java.net.http.HttpRequest;
import java.net.http.HttpResponse;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Random;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/**
 * A broker advertises an address at which it does not listen: a typing mistake, or another node's. It lives, so nobody may take it
 * for dead, whatever is met there; and its operator is told.
 */
@Tag("faults-1")
class AdvertisedAddressIT {
    private static final int PARTITIONS = 24;
    private static final Duration PATIENCE = Duration.ofSeconds(120);
    /** Nobody is fenced for being slow on a busy machine. */
    private static final Map<String, String> LONG_SESSION = Map.of("broker.session.timeout.ms", "60000");

    @TempDir
    Path dir;

    @Test
    void brokerThatAdvertisesAClosedPortIsNamedAndOutlivesAnOrderlyChangeOfController() throws Exception {
        try (WitnessSink sink = sink();
                ProcessCluster cluster = cluster(sink)) {
            NodeProcess wrong = add(cluster, sink, "127.0.0.1:" + new FreePorts(new Random()).next());
            cluster.awaitThat(
                    "the controller knows that nobody listens there",
                    () -> cluster.broker(5).getAddress() == AddressState.ADDRESS_REFUSED);
            assertThat(Distribution.run("brokers", "list", "--bootstrap", cluster.bootstrap())
                            .all())
                    .contains("cannot reach broker 5 at its advertised address");
            cluster.awaitThat("its own readiness says so", () -> readyz(wrong).contains("[!]advertised_address"));
            assertThat(readyz(wrong)).as("it is ready all the same").contains("readyz check passed");
            assertThat(wrong.output()).contains("cannot reach broker 5");

            stopController(cluster);

            assertThat(deathsOf(5, cluster)).isEmpty();
            assertThat(sink.totals().overlaps()).isZero();
        }
    }

    @Test
    void ofTwoBrokersWithOneAddressTheDeathOfOneSaysNothingOfTheOther() throws Exception {
        try (WitnessSink sink = sink();
                ProcessCluster cluster = cluster(sink)) {
            add(cluster, sink, cluster.node(4).endpoint());
            cluster.awaitThat(
                    "the controller knows that another node answers there",
                    () -> cluster.broker(5).getAddress() == AddressState.ADDRESS_OF_ANOTHER);

            stopController(cluster);
            assertThat(deathsOf(5, cluster)).isEmpty();

            cluster.awaitThat(
                    "node 4 is verified by the new controller",
                    () -> cluster.broker(4).getAddress() == AddressState.ADDRESS_VERIFIED);
            cluster.node(4).kill();
            cluster.awaitThat(
                    "node 4 is proved dead", () -> !deathsOf(4, cluster).isEmpty());
            assertThat(deathsOf(5, cluster)).isEmpty();
            assertThat(sink.totals().overlaps()).isZero();
        }
    }

    private static WitnessSink sink() throws Exception {
        return WitnessSink.start(new InetSocketAddress(InetAddress.getLoopbackAddress(), 0));
    }

    private ProcessCluster cluster(WitnessSink sink) {
        ProcessCluster cluster = ProcessCluster.prepare(dir, 3, 1, witness(sink), LONG_SESSION);
        cluster.setPatience(PATIENCE);
        cluster.nodes().forEach(NodeProcess::start);
        cluster.awaitUnfenced(1, 2, 3, 4);
        return cluster;
    }

    private static List<String> witness(WitnessSink sink) {
        return List.of("--workload", "witness", "--witness-sink", sink.address(), "--witness-interval", "50ms");
    }

    /** Broker 5, which advertises an address that is not its own. */
    private static NodeProcess add(ProcessCluster cluster, WitnessSink sink, String advertised) {
        NodeProcess wrong = cluster.variant(cluster.node(4), 5, "data-5", Map.of("advertised.listener", advertised));
        cluster.format(wrong);
        wrong.start(witness(sink).toArray(String[]::new));
        cluster.awaitUnfenced(1, 2, 3, 4, 5);
        cluster.create("orders", PARTITIONS, 2);
        cluster.awaitAllLedBy(1, 2, 3, 4, 5);
        return wrong;
    }

    /** Stops the controller in good order and waits until the next one has heard broker 5. */
    private static void stopController(ProcessCluster cluster) {
        int old = cluster.controllerId();
        cluster.node(old).stop();
        cluster.awaitThat("another controller", () -> cluster.controllerId() != old);
        cluster.awaitThat(
                "broker 5 has a session with it", () -> cluster.broker(5).getLastContactMs() >= 0);
        cluster.awaitUnfenced(5);
    }

    private static List<String> deathsOf(int broker, ProcessCluster cluster) {
        return Distribution.run("history", "--limit", "0", "--broker", "" + broker, "--bootstrap", cluster.bootstrap())
                .all()
                .lines()
                .filter(line -> line.contains(CauseKind.PROOF_OF_DEATH.name()))
                .filter(line -> line.contains("Broker " + broker + " was fenced"))
                .toList();
    }

    private static String readyz(NodeProcess node) throws Exception {
        HttpRequest request = HttpRequest.newBuilder(
                        URI.create("http://" + node.host() + ":" + node.httpPort() + "/readyz?verbose"))
                .build();
        return HttpClient.newHttpClient()
                .send(request, HttpResponse.BodyHandlers.ofString())
                .body();
    }
}
