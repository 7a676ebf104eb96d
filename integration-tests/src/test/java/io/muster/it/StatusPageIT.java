package io.muster.it;

import static io.muster.it.ProcessCluster.PATIENT;
import static org.assertj.core.api.Assertions.assertThat;

import io.muster.it.lab.Skip;
import io.muster.rpc.v1.SetBrokerCordonRequest;
import io.muster.testkit.process.NetworkLab;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.HashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** The status page of real processes, in a real browser. */
class StatusPageIT {
    private static final String TOKEN = "a-token-of-some-length";
    private static final String PLACES =
            "[...document.querySelectorAll('.card')].map(card => [card.offsetLeft, card.offsetTop]).join()";

    @TempDir
    Path dir;

    private static String page(NodeProcess node) {
        return "http://" + node.host() + ":" + node.httpPort() + "/";
    }

    @Test
    void threeBrokersThroughActionsAndFaults() throws Exception {
        Path token = Files.writeString(dir.resolve("token"), TOKEN + "\n");
        Map<String, String> settings = new HashMap<>(PATIENT);
        settings.put("http.status.token.file", token.toString());
        try (Browser browser = new Browser();
                ProcessCluster cluster = ProcessCluster.start(dir, 3, 0, List.of(), settings)) {
            cluster.create("orders", 300, 2);
            int controller = cluster.controllerId();
            NodeProcess own = cluster.node(controller % 3 + 1);
            NodeProcess third = cluster.node(own.id() % 3 + 1);
            browser.open(page(own));
            browser.sees("#verdict", "Healthy");
            measure(browser, own, "3 brokers");
            browser.sees("#controller", "Node " + controller, "1 voter may fail");
            browser.sees("#versions", "Versions agree", "Settings agree", "3 of 3 nodes");
            browser.sees("#limits", "of 6,000 ms");
            browser.sees("#load", "Even");
            browser.inspect("healthy");
            String places = browser.evaluate(PLACES);

            askAndAct(browser, cluster, third.id());

            cluster.node(controller).kill();
            browser.sees("#verdict", "Broker " + controller + " is fenced", "If one more voter fails");
            browser.sees("#brokers", "2 up", "1 fenced", "(by controller)");
            browser.sees("#history", "became the controller");
            assertThat(browser.evaluate("fetch(document.querySelector('#verdict a').href).then(reply => reply.text())"))
                    .startsWith("# Muster");
            assertThat(browser.evaluate(PLACES)).as("no card has moved").isEqualTo(places);
            browser.screen(1440, 1250, "dark");
            browser.inspect("controller-killed");
            browser.screen(390, 1500, "light");
            browser.inspect("phone");
            browser.screen(1440, 900, "light");

            third.pause();
            browser.sees("#verdict", "No controller answers");
            browser.sees("#nodes", "no leader is known");
            browser.inspect("no-quorum");
            third.resume();
            browser.sees("#verdict", "Needs attention");
            browser.sees("#versions", "2 of 3 nodes");

            own.kill();
            browser.sees("#verdict", "Not connected", "node " + third.id());
            own.start();
            cluster.node(controller).start();
            browser.sees("#verdict", "Healthy");
        }
    }

    private static void askAndAct(Browser browser, ProcessCluster cluster, int broker) throws IOException {
        browser.type("header input", "orders/3\n");
        browser.sees("#partition", "Led by broker");
        browser.sees("#history", "orders");
        browser.inspect("partition");
        browser.type("header input", "nothing/3\n");
        browser.sees("#partition", "no resource");

        browser.type("header input", broker + "\n");
        browser.sees("#stop", "Yes", "200 replicas would move");
        browser.inspect("broker");
        browser.press("Cordon…");
        browser.type("dialog input", "a guess\n");
        browser.sees("dialog", "The token is wrong");
        browser.type("dialog input", TOKEN + "\n");
        browser.sees("dialog", "Nothing has changed yet");
        browser.inspect("dry-run");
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
        browser.inspect("history");
        browser.press("Overview");
        browser.sees("#brokers", "3 up");
    }

    @Test
    void bothSidesOfANetworkCut() throws Exception {
        String impossible = NetworkLab.impossible().orElse("");
        Skip.unless(impossible.isEmpty(), impossible);
        try (NetworkLab lab = NetworkLab.create(3);
                Browser browser = new Browser(lab.address(1), lab.address(2), lab.address(3));
                ProcessCluster cluster = ProcessCluster.prepare(dir, 3, 0, List.of(), PATIENT, lab)) {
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
            browser.sees("#verdict", "No controller answers");
            browser.sees("#verdict", "may be cut off");
            browser.inspect("cut-minority");
            browser.press("node " + (alone % 3 + 1));
            browser.sees("#verdict", "Broker " + alone + " is fenced", "Voter " + alone + " cannot be reached");
            browser.sees("#limits", "unknown for 1 node");
            browser.inspect("cut-majority");

            links.forEach(lab::heal);
            browser.sees("#verdict", "Healthy");
        }
    }

    @Test
    void threeHundredBrokersWithAHundredThousandPartitions() throws Exception {
        Map<String, String> settings = Map.of(
                "broker.session.timeout.ms", "12000", "broker.heartbeat.interval.ms", "3000", "broker.rack", "zone-1");
        try (Browser browser = new Browser();
                ProcessCluster cluster = ProcessCluster.start(dir, 1, 0, List.of(), settings);
                Heartbeaters others = new Heartbeaters(cluster.bootstrap(), 2, 299, cluster.freePort())) {
            cluster.awaitUnfenced(IntStream.rangeClosed(1, 300).toArray());
            int partitions = Integer.getInteger("muster.page.partitions", 100_000);
            cluster.setPatience(Duration.ofMinutes(3));
            cluster.create("orders", partitions, 3);
            browser.open(page(cluster.node(1)));
            browser.sees("#partitions", String.format(Locale.ROOT, "%,d in 1 resource", partitions));
            assertThat(browser.evaluate("document.querySelector('#history').innerText"))
                    .as("pieces of the creation")
                    .doesNotContain(" of its ");
            browser.sees("#load", "Rack zone-2");
            measure(browser, cluster.node(1), "300 brokers");
            Distribution.run(
                    "brokers", "drain", "1", "--detach", "--reason", "old disks", "--bootstrap", cluster.bootstrap());
            browser.sees("#moves", "drain broker 1", "Pause…");
            browser.inspect("large");

            others.silenceFrom(100);
            browser.sees("#fencing", "Held", "would fence 201 brokers", "would get another leader");
            browser.inspect("large-held");
            browser.press("Lift the hold…");
            browser.sees("dialog", "muster brokers lift-hold", "This page is read-only");
        }
    }

    /** Prints the figures for docs/benchmarks.md. Only the size is checked, because times depend on the machine. */
    private static void measure(Browser browser, NodeProcess node, String what) {
        for (int i = 0; i < Integer.getInteger("muster.page.loads", 5); i++) {
            browser.open("about:blank");
            browser.open(page(node));
            browser.sees("#controller", "Node");
            int bytes = Integer.parseInt(browser.evaluate(
                    "performance.getEntries().reduce((sum, entry) => sum + (entry.decodedBodySize ?? 0), 0)"));
            int status = Integer.parseInt(
                    browser.evaluate(
                            "import('./status/cluster.js').then(module => new Blob([JSON.stringify(module.live)]).stream())"
                                    + ".then(json => new Response(json.pipeThrough(new CompressionStream('gzip'))).blob()).then(sent => sent.size)"));
            System.out.println(
                    "status page, " + what + ": files " + bytes + " bytes, status " + status
                            + " bytes with gzip; loaded, first view (ms): "
                            + browser.evaluate(
                                    "[performance.getEntriesByType('navigation')[0].loadEventEnd, performance.getEntriesByName('first-view')[0].startTime].map(Math.round)"));
            assertThat(bytes + status).isBetween(10_000, 300_000);
        }
    }
}
