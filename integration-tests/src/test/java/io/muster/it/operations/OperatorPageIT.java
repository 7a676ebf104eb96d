package io.muster.it.operations;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import ch.qos.logback.classic.Logger;
import ch.qos.logback.classic.spi.ILoggingEvent;
import ch.qos.logback.core.read.ListAppender;
import io.muster.agent.Ownership;
import io.muster.agent.Workload;
import io.muster.client.Answers;
import io.muster.client.ResourceSpec;
import io.muster.config.ports.FreePorts;
import io.muster.it.Browser;
import io.muster.it.Certificates;
import io.muster.it.Distribution;
import io.muster.log.v1.CauseKind;
import io.muster.log.v1.OperationKind;
import io.muster.rpc.v1.ChangeOptions;
import io.muster.rpc.v1.DeleteResourceRequest;
import io.muster.rpc.v1.ListBrokersRequest;
import io.muster.rpc.v1.SetBrokerCordonRequest;
import io.muster.rpc.v1.StartOperationRequest;
import io.muster.security.Identity;
import io.muster.testkit.cluster.TestCluster;
import io.muster.testkit.process.NodeHosts;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.EnumSet;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Random;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.TestInstance;
import org.junit.jupiter.api.io.TempDir;
import org.slf4j.LoggerFactory;

/** The status page answers an operator's questions. The tests share a cluster; node 4 serves the page and is no voter. */
@Tag("operations-3")
@TestInstance(TestInstance.Lifecycle.PER_CLASS)
class OperatorPageIT {
    private static final int NODES = 4;
    private static final String TOKEN = "a-token-of-some-length";
    private static final String LONG_ERROR = "cannot run " + "select column, ".repeat(40) + "the table is missing";

    private final FreePorts ports = new FreePorts(new Random());
    private final List<String> resources = new ArrayList<>();

    @AutoClose
    private final Browser browser = new Browser();

    @AutoClose
    private final TestCluster cluster = TestCluster.of(NODES);

    private String page = "";

    private static final class Application implements Workload {
        @Override
        public void lead(Ownership ownership) throws IOException {
            if (ownership.partition().resource().equals("broken")) {
                throw new IOException(LONG_ERROR);
            }
        }

        @Override
        public void release(Ownership ownership, Duration timeLeft) {}
    }

    @BeforeAll
    void start(@TempDir Path dir) throws IOException {
        for (int id = 1; id < NODES; id++) {
            cluster.join(id, new Application());
        }
        String http = "127.0.0.1:" + ports.next();
        page = "http://" + http + "/#/";
        cluster.set("http.listener", http)
                .set("http.status.token.file", tokenFile(dir))
                .join(NODES, new Application());
        cluster.awaitActive();
    }

    private void restart(int id) {
        cluster.set("http.listener", "127.0.0.1:" + ports.next()).restart(id);
        cluster.awaitActive();
    }

    private static String tokenFile(Path dir) throws IOException {
        return Files.writeString(dir.resolve("token"), TOKEN).toString();
    }

    @AfterEach
    void deleteResources() {
        browser.open("about:blank");
        resources.forEach(name -> Answers.await(cluster.admin()
                .deleteResource(DeleteResourceRequest.newBuilder().setName(name).build())));
        resources.clear();
    }

    private void create(String name, int partitions) {
        resources.add(name);
        cluster.create(name, partitions, 1);
    }

    private String muster(String command) {
        return Distribution.run((command + " --bootstrap " + cluster.bootstrap()).split(" "))
                .out();
    }

    private List<String> texts(String selector) {
        return browser.evaluate(
                        "[...document.querySelectorAll('" + selector + "')].map(e => e.textContent).join('\\n')")
                .lines()
                .toList();
    }

    @Test
    void aPausedResourceIsOnTheOverview() throws IOException {
        create("reports", 12);
        Answers.await(cluster.admin().setPaused("reports", true));

        browser.open(page);
        browser.sees("#verdict", "Healthy", "Resource reports is paused and not served");
        browser.sees("#partitions", "No leader 12 paused");
        browser.inspectLayouts("paused");
        browser.press("Show resource");
        browser.sees("#resource", "paused");
        browser.press("reports/0");
        browser.sees("#partition", "No leader since ", "Cause: ");
        browser.inspect("paused-partition");
    }

    @Test
    void fromADeadBrokerToItsPartitionsAndTheirCause() throws IOException {
        create("orders", 44 * NODES);
        int dead = cluster.controller() % 3 + 1;
        List<String> led = IntStream.range(0, 44 * NODES)
                .filter(partition -> cluster.leaderOf("orders", partition) == dead)
                .mapToObj(partition -> "orders/" + partition)
                .toList();
        cluster.kill(dead);
        try {
            browser.open(page);
            browser.press("Show where its partitions went");
            await().atMost(Duration.ofSeconds(30))
                    .untilAsserted(() -> assertThat(texts("#history a.name"))
                            .hasSizeGreaterThanOrEqualTo(44)
                            .containsAll(led));
            browser.sees("#history", "partitions to broker " + NODES + ": orders/");
            browser.inspectLayouts("where-they-went");
            assertThat(muster("history --broker " + dead)).contains("to broker " + NODES + ": orders/");

            browser.press(led.get(0));
            browser.sees("#partition", "Led by broker", "since ", "Cause: ");
            assertThat(texts("#partition p")).anyMatch(line -> line.matches("(?i)Cause: .*broker " + dead + "\\b.*"));
            assertThat(texts("#partition")).noneMatch(line -> line.contains("because it is the preferred"));
            browser.inspectLayouts("failed-over-partition");
            assertThat(muster("partitions explain " + led.get(0)))
                    .containsPattern("(?i)It has led since \\S+Z\\. Cause: .*broker " + dead);
        } finally {
            restart(dead);
        }
    }

    private boolean isCordoned(int id) {
        return Answers.await(cluster.admin().listBrokers(ListBrokersRequest.getDefaultInstance()))
                .getBrokers(id - 1)
                .getCordoned();
    }

    private void cordon(int id, boolean cordoned, ChangeOptions options) {
        Answers.await(cluster.admin()
                .setBrokerCordon(SetBrokerCordonRequest.newBuilder()
                        .setId(id)
                        .setCordoned(cordoned)
                        .setOptions(options)
                        .build()));
    }

    @Test
    void onlyTheApplyButtonApplies() throws IOException {
        browser.open(page + "brokers/2");
        browser.press("Cordon…");
        browser.type("dialog input", "“" + TOKEN + "”\n");
        browser.sees("dialog", "The token contains “ (U+201C)");
        browser.inspect("quoted-token");

        browser.type("dialog input", TOKEN + "\n");
        browser.sees("dialog", "Nothing has changed yet");
        browser.pressEnter();
        await().until(() -> texts("dialog button:disabled").isEmpty());
        browser.press("Dry run");
        browser.pressEnter();
        await().until(() -> texts("dialog button:disabled").isEmpty());
        browser.sees("dialog", "Nothing has changed yet");
        assertThat(isCordoned(2)).isFalse();
        browser.inspectLayouts("before-apply");

        browser.press("Apply");
        browser.sees("dialog", "Done");
        assertThat(isCordoned(2)).isTrue();
        cordon(2, false, ChangeOptions.getDefaultInstance());
    }

    @Test
    void aHiddenTabShowsAnOutageInItsTitle() {
        browser.open(page);
        browser.sees("title", "Healthy");
        browser.whileHidden(() -> {
            breakAResource();
            browser.sees("title", "Critical");
        });
    }

    private void breakAResource() {
        resources.add("broken");
        Answers.await(
                cluster.admin().ensureResource("broken", ResourceSpec.of(1, 1).durable()));
    }

    @Test
    void theRestOfACutErrorIsInTheBrokersLog() throws IOException {
        Logger logger = (Logger) LoggerFactory.getLogger("io.muster.agent.core.CallOutcomes");
        ListAppender<ILoggingEvent> log = new ListAppender<>();
        log.start();
        logger.addAppender(log);
        try {
            breakAResource();
            browser.open(page + "partitions/broken/0");
            browser.sees("#replicas", "cannot run select", "… (more in the broker's log)");
            browser.inspectLayouts("cut-error");
        } finally {
            logger.detachAppender(log);
        }
        assertThat(List.copyOf(log.list))
                .anyMatch(event -> event.getFormattedMessage().endsWith(LONG_ERROR));
    }

    @Test
    void theHistoryFiltersByEachKindThatItShows() throws IOException {
        int controller = cluster.controller();
        cluster.stop(controller);
        restart(controller);

        browser.open(page + "history");
        browser.sees("#history", "became the controller");
        List<String> offered = texts("#history option");
        assertThat(offered)
                .containsAll(texts("#history td[data-heading=Kind]"))
                .containsExactlyInAnyOrderElementsOf(Stream.concat(
                                Stream.of("all", "election"),
                                EnumSet.complementOf(EnumSet.of(
                                                CauseKind.CAUSE_KIND_UNSPECIFIED,
                                                CauseKind.UNRECOGNIZED,
                                                CauseKind.CLOCK))
                                        .stream()
                                        .map(kind -> kind.name()
                                                .toLowerCase(Locale.ROOT)
                                                .replace('_', ' ')))
                        .toList());
        for (String kind : List.of("election", "broker registered")) {
            browser.select("#history select", kind);
            await().untilAsserted(() ->
                    assertThat(texts("#history td[data-heading=Kind]")).containsOnly(kind));
        }
        browser.inspectLayouts("history-of-a-kind");
        browser.open(page + "history?actor=voters");
        browser.sees("#history", "became the controller");
        browser.open(page + "history?kind=nonsense");
        browser.sees("#history", "There is no kind 'nonsense'");
        browser.open(page + "?find=election");
        browser.sees("#history", "became the controller");
    }

    @Test
    void theChangesOfOneActorAreInOrder() throws IOException {
        ChangeOptions ada = ChangeOptions.newBuilder().setActor("ada").build();
        cordon(1, true, ada);
        Answers.await(cluster.admin()
                .startOperation(StartOperationRequest.newBuilder()
                        .setKind(OperationKind.DRAIN)
                        .addBrokers(2)
                        .setOptions(ada)
                        .build()));
        cordon(1, false, ada);
        cluster.await(() -> Answers.await(cluster.admin().describeStatus()).getOperationsCount() == 0);
        cordon(2, false, ada);

        for (String filter : List.of("", "actor=ada")) {
            browser.open("about:blank");
            browser.open(page + "history?" + filter);
            browser.sees("#history", "ada");
            assertThat(texts("#history td[data-heading=Offset]").stream()
                            .filter(offset -> !offset.isEmpty())
                            .map(Long::valueOf))
                    .hasSizeGreaterThanOrEqualTo(4)
                    .isSortedAccordingTo(Comparator.reverseOrder());
        }
        browser.inspect("history-of-an-actor");
    }

    @Test
    void theSearchFindsAResourceByAPartOfItsName() throws IOException {
        List.of("2024", "3", "invoices", "payments-eu", "payments-us").forEach(name -> create(name, 2));
        browser.open(page);
        browser.sees("#controller", "Node");
        Map.of(
                        "2024", "Resource 2024",
                        "Invoices", "Resource invoices",
                        "inv", "Resource invoices",
                        "INV/1", "Partition invoices/1",
                        "Pay", "payments-us",
                        "2", "Broker 2",
                        "3", "Show broker 3",
                        "nothing", "Nothing matches")
                .forEach((text, found) -> {
                    browser.press("Runbooks");
                    browser.sees(".cards", "Runbook");
                    browser.type("header input", text + "\n");
                    browser.sees(".cards", found);
                });
        browser.type("header input", "3\n");
        browser.sees("#resources", "Show broker 3");
        browser.inspectLayouts("search");
    }

    @Test
    void theOnlyBrokerOfAClusterWithTls(@TempDir Path dir) throws Exception {
        Certificates certificates = Certificates.issue(dir, 1, NodeHosts.LOOPBACK);
        int port = ports.next();
        try (TestCluster secured = TestCluster.of(1);
                Identity viewer = certificates.identity(Certificates.BOB);
                TlsTunnel tunnel = new TlsTunnel(viewer, port)) {
            certificates
                    .required(Map.of(
                            "http.listener",
                            "127.0.0.1:" + port,
                            "security.http.tls",
                            "true",
                            "http.status.token.file",
                            tokenFile(dir),
                            "http.status.operator.file",
                            certificates.config(Certificates.ANNA)))
                    .forEach((key, value) -> secured.set(key, value.replace("${node.id}", "1")));
            secured.joinAll(id -> new Application());
            Answers.await(secured.member(1).admin().ensureResource("orders", ResourceSpec.of(12, 1)));

            browser.open("http://127.0.0.1:" + tunnel.port() + "/#/brokers/1");
            browser.sees("#broker", "It leads 12 partitions");
            browser.sees("#stop", "If it stays down", "no partition would have an owner");
            assertThat(texts("#stop")).noneMatch(line -> line.contains("another leader"));
            browser.inspectLayouts("last-broker");

            browser.press("Cordon…");
            browser.type("dialog input", TOKEN + "\n");
            browser.sees("dialog", "--config OPERATOR.properties", "Nothing has changed yet");
            browser.press("Apply");
            browser.sees("dialog", "Done");
            browser.press("Close");
            browser.sees("#broker", "cordoned", "by operator/anna");
        }
    }
}
