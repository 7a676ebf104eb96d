package io.muster.it.operations;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;

import io.muster.agent.Ownership;
import io.muster.agent.Workload;
import io.muster.config.ports.FreePorts;
import io.muster.it.Browser;
import io.muster.it.Distribution;
import io.muster.it.NodeProcess;
import io.muster.it.ProcessCluster;
import io.muster.it.lab.Skip;
import io.muster.rpc.v1.SetBrokerCordonRequest;
import io.muster.testkit.cluster.TestCluster;
import io.muster.testkit.process.NetworkLab;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.HashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Random;
import java.util.function.Consumer;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** The status page of real processes, in a real browser. */
@Tag("operations-3")
class StatusPageIT {
    private static final String TOKEN = "a-token-of-some-length";

    @TempDir
    Path dir;

    private static String page(NodeProcess node) {
        return "http://" + node.host() + ":" + node.httpPort() + "/";
    }

    @Test
    void threeBrokersThroughActionsAndFaults() throws Exception {
        Path token = Files.writeString(dir.resolve("token"), TOKEN + "\n");
        Map<String, String> settings = new HashMap<>();
        settings.put("http.status.token.file", token.toString());
        settings.put("broker.tags", "disk=ssd");
        try (Browser browser = new Browser();
                ProcessCluster cluster = ProcessCluster.start(dir, 3, 0, List.of(), settings)) {
            cluster.create("orders", 300, 2);
            int controller = cluster.controllerId();
            NodeProcess own = cluster.node(controller % 3 + 1);
            NodeProcess third = cluster.node(own.id() % 3 + 1);
            openAndCheckSize(browser, own, "#controller", "Node");
            browser.sees("#verdict", "Healthy");
            browser.sees("#controller", "Node " + controller, "3 of 3 voters up; tolerates 1 more failure");
            browser.sees("#versions", "Versions agree", "Settings agree", "3 of 3 nodes");
            browser.sees("#limits", "of 6,000 ms");
            browser.sees("#load", "Even");
            browser.inspectLayouts("healthy");

            askAndAct(browser, cluster, third.id());
            browse(browser, cluster, page(own));

            cluster.node(controller).kill();
            browser.sees("#verdict", "Broker " + controller + " is fenced", "If one more voter fails");
            browser.sees("#brokers", "2 up", "1 fenced", "(by controller)");
            browser.press("History");
            browser.sees("#history", "Last minutes", "became the controller");
            browser.press("Overview");
            browser.sees("#charts", "Brokers up: 2", "elections (last near", "fencings (last near");
            browser.screen(1440, 1250, "dark");
            browser.inspect("controller-killed");

            third.pause();
            browser.sees("#verdict", "Quorum lost: 1 of 3 voters up", "node " + third.id());
            browser.sees("#nodes", "no leader is known");
            browser.inspectLayouts("no-quorum");
            browser.press("Runbook");
            browser.sees("#runbook h3", "MusterNoController");
            browser.sees("#runbook li code", "muster health");
            browser.inspectLayouts("runbook");
            openAndCheckSize(browser, own, "#verdict", "Quorum lost: 1 of 3 voters up");
            third.resume();
            browser.sees("#verdict", "Needs attention");
            browser.sees("#versions", "2 of 3 nodes");

            own.kill();
            browser.sees("#verdict", "Not connected", "node " + third.id());
            own.start();
            cluster.node(controller).start();
            browser.sees("#verdict", "Healthy");
            browser.sees("#charts", "Brokers up: 3 near ");

            muster(cluster, "brokers drain 1 --detach");
            browser.sees("#brokers", "(by ");
            browser.inspectLayouts("draining");
            browser.sees("#brokers", "1 cordoned");
            browser.press("History"); // balance can push the drain out of the overview's few rows
            browser.sees("#history", "Last minutes", "events of operation");
            assertThat(browser.evaluate("[...document.querySelectorAll('#history tr')]"
                            + ".filter(row => /drain of broker 1/i.test(row.innerText)).length"))
                    .as("rows of the drain")
                    .isEqualTo("1");
        }
    }

    private static void muster(ProcessCluster cluster, String command) {
        Distribution.Result result = Distribution.run((command + " --bootstrap " + cluster.bootstrap()).split(" "));
        assertThat(result.exitCode()).as(result.all()).isZero();
    }

    private static void browse(Browser browser, ProcessCluster cluster, String page) throws IOException {
        muster(cluster, "resources create heavy --partitions 3 --replicas 1 --weight 700 --property <b>note</b>=text");
        browser.open(page + "#/?load=replicas");
        browser.sees("#load", "Replicas by weight", "207");
        browser.open("about:blank");
        browser.open(page + "#/?load=of:heavy");
        browser.sees("#load", "Replicas of heavy");
        assertThat(browser.evaluate(
                        "[...document.querySelectorAll('#load progress')].reduce((sum, bar) => sum + bar.value, 0)"))
                .isEqualTo("3");
        browser.press("Resources");
        browser.press("heavy");
        browser.sees("#resource", "Weight 700", "Replicas 1");
        browser.sees("#properties", "<b>note</b> REDACTED");
        browser.open(page + "#/partitions/orders");
        browser.sees("#partition-list", "orders/0", "orders/49");
        browser.press("Next");
        browser.sees("#partition-list tbody tr", "orders/50");
        browser.inspectLayouts("resource");
        browser.open(page + "#/resources/orders?show=leaderless");
        browser.sees("#partition-list", "Nothing matches");
        browser.open(page + "#/resources/missing");
        browser.sees("#resource", "no such resource");
        browser.press("Brokers");
        browser.sees("#brokers", "127.0.0.1:", "disk=ssd");
        browser.press("Overview");
    }

    private static void askAndAct(Browser browser, ProcessCluster cluster, int broker) throws IOException {
        browser.type("header input", "orders/3\n");
        browser.sees("#partition", "Led by broker");
        browser.sees("#history", "orders");
        browser.inspectLayouts("partition");
        browser.type("header input", "nothing/3\n");
        browser.sees("#partition", "no resource");

        browser.type("header input", broker + "\n");
        browser.sees("#stop", "Yes", "200 replicas would move");
        browser.inspectLayouts("broker");
        browser.press("Cordon…");
        browser.type("dialog input", "a guess\n");
        browser.sees("dialog", "a token is one word");
        browser.type("dialog input", "a-guess\n");
        browser.sees("dialog", "The token is wrong");
        browser.type("dialog input", TOKEN + "\n");
        browser.sees("dialog", "Nothing has changed yet");
        browser.inspectLayouts("dry-run");
        assertThat(cluster.broker(broker).getCordoned()).isFalse();
        browser.press("Apply");
        browser.sees("dialog", "Done");
        assertThat(cluster.broker(broker).getCordoned()).isTrue();
        browser.press("Close");
        browser.sees("#broker", "cordoned", "by status page of node");

        cluster.controller(stub -> stub.setBrokerCordon(SetBrokerCordonRequest.newBuilder()
                .setId(broker)
                .setReason("<b>as text</b>")
                .build()));
        browser.press("History");
        browser.sees("#history", "Last minutes", "<b>as text</b>");
        browser.inspectLayouts("history");
        browser.press("Overview");
        browser.sees("#brokers", "3 up");
    }

    @Test
    void aGateThatAFailureHasClosed() throws Exception {
        String page = "127.0.0.1:" + new FreePorts(new Random()).next();
        try (Browser browser = new Browser();
                TestCluster cluster = TestCluster.start(3, id -> leading(ownership -> {}))) {
            cluster.create("orders", 6, 2);
            cluster.stop(3);
            cluster.set("http.listener", page).join(3, leading(ownership -> ownership.giveUp("no such column")));
            cluster.awaitActive();

            browser.open("http://" + page + "/#/brokers/3");
            browser.sees("#verdict", "Broker 3 has not passed the rollout gate", "no such column");
            browser.sees("#broker", "gate closed", "closed by a failure", "no such column");
            browser.inspectLayouts("closed-gate");
            browser.open("http://" + page + "/metrics");
            browser.sees("body", "muster_agent_rollout_gate_failed 1.0");
        }
    }

    @Test
    void aCheckpointWithoutItsValue() throws Exception {
        String page = "127.0.0.1:" + new FreePorts(new Random()).next();
        try (Browser browser = new Browser();
                TestCluster cluster = TestCluster.of(1).set("http.listener", page)) {
            cluster.joinAll(id -> leading(ownership -> ownership.saveCheckpoint("cursor-41".getBytes(UTF_8))));
            cluster.create("orders", 1, 1);

            browser.open("http://" + page + "/#/partitions/orders/0");
            browser.sees("#partition", "Checkpoint: 9 bytes, written ", " ago");
            browser.inspectLayouts("checkpoint");
            assertThat(browser.evaluate("fetch('status/api/ExplainPartition?request='"
                            + " + encodeURIComponent('{\"resource\": \"orders\"}')).then(reply => reply.text())"))
                    .contains("\"sizeBytes\":9")
                    .doesNotContain("\"value\"");
        }
    }

    private static Workload leading(Consumer<Ownership> action) {
        return new Workload() {
            @Override
            public void lead(Ownership ownership) {
                action.accept(ownership);
            }

            @Override
            public void release(Ownership ownership, Duration timeLeft) {}
        };
    }

    @Test
    void bothSidesOfANetworkCut() throws Exception {
        String impossible = NetworkLab.impossible().orElse("");
        Skip.unless(impossible.isEmpty(), impossible);
        try (NetworkLab lab = NetworkLab.create(3);
                Browser browser = new Browser(lab.address(1), lab.address(2), lab.address(3));
                ProcessCluster cluster = ProcessCluster.prepare(dir, 3, 0, List.of(), Map.of(), lab)) {
            cluster.nodes().forEach(NodeProcess::start);
            cluster.awaitUnfenced(1, 2, 3);
            cluster.create("orders", 10, 2);
            int alone = cluster.controllerId();
            List<NetworkLab.Direction> links = IntStream.rangeClosed(1, 3)
                    .filter(id -> id != alone)
                    .boxed()
                    .flatMap(id -> Stream.of(new NetworkLab.Direction(id, alone), new NetworkLab.Direction(alone, id)))
                    .toList();
            browser.open(page(cluster.node(alone)));
            browser.sees("#versions", "3 of 3 nodes");

            links.forEach(lab::cut);
            browser.sees("#verdict", "Quorum lost: 1 of 3 voters up");
            browser.sees("#verdict", "may be cut off");
            browser.inspectLayouts("cut-minority");
            browser.press("node " + (alone % 3 + 1));
            browser.sees("#verdict", "Broker " + alone + " is fenced", "Voter " + alone + " cannot be reached");
            browser.sees("#limits", "unknown for 1 node");
            browser.inspectLayouts("cut-majority");

            links.forEach(lab::heal);
            browser.sees("#verdict", "Healthy");
        }
    }

    @Test
    void threeHundredBrokersWithAHundredThousandPartitions() throws Exception {
        try (Browser browser = new Browser();
                ProcessCluster cluster = LargeCluster.startVoter(dir);
                Heartbeaters others = LargeCluster.startBrokers(cluster)) {
            int partitions = LargeCluster.fill(cluster);

            openAndCheckSize(browser, cluster.node(1), "#controller", "Node");
            browser.sees("#partitions", String.format(Locale.ROOT, "%,d in 10,000 resources", partitions));
            browser.sees("#history", "orders");
            assertThat(browser.evaluate("document.querySelector('#history').innerText"))
                    .as("pieces of the creation")
                    .doesNotContain(" of its ");
            browser.sees("#load", "Rack zone-2");
            assertThat(browser.evaluate(
                            "new Set([...document.querySelectorAll('a.tile')].map(tile => tile.href)).size"))
                    .isEqualTo("300");

            browser.open(page(cluster.node(1)) + "#/resources?page=200");
            browser.sees("#resources", "Resources (10,000)", "tenant-9998");
            browser.inspectLayouts("large-resources");
            browser.type("#resources input[type=search]", "ord\n");
            browser.sees("#resources", "orders");
            browser.press("Brokers");
            browser.sees("#brokers", "Brokers (300)", "zone-2");
            browser.inspectLayouts("large-brokers");
            browser.press("Overview");
            Distribution.run(
                    "brokers", "drain", "1", "--detach", "--reason", "old disks", "--bootstrap", cluster.bootstrap());
            browser.sees("#moves", "drain broker 1", "Pause…");
            browser.inspectLayouts("large");

            Distribution.run("settings", "set", "fencing.lost.window.ms=600000", "--bootstrap", cluster.bootstrap());
            others.silenceFrom(100);
            browser.sees("#fencing", "Held", "New copies", "No silent broker is left to fence");
            assertThat(browser.evaluate("document.querySelectorAll('a.tile.out').length"))
                    .as("the fenced brokers and the draining one")
                    .isEqualTo("202");
            browser.inspectLayouts("large-held");
            browser.press("Lift the hold…");
            browser.sees(
                    "dialog", "muster brokers lift-hold --for 10m --bootstrap 127.0.0.1:", "This page is read-only");
        }
    }

    private static void openAndCheckSize(Browser browser, NodeProcess node, String selector, String text) {
        browser.open("about:blank");
        browser.open(page(node));
        browser.sees(selector, text);
        PageSize size = PageSize.of(browser);
        assertThat(size.fileBytes() + 2 * size.statusBytes())
                .as("the files, and the status in the page and in the stream")
                .isBetween(10_000, 300_000);
    }
}
