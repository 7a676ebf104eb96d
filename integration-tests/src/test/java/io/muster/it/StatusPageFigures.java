package io.muster.it;

import java.nio.file.Files;
import java.nio.file.Path;
import java.util.concurrent.TimeUnit;

/** Prints the load times of the status page for {@code benchmarks/page.sh}. It is in this module because it needs {@link Browser}. */
final class StatusPageFigures {
    private StatusPageFigures() {}

    /** @param args an empty directory, the number of loads, and the idle seconds before each */
    public static void main(String[] args) throws Exception {
        int loads = Integer.parseInt(args[1]);
        int idleSeconds = Integer.parseInt(args[2]);
        try (ProcessCluster cluster = ProcessCluster.start(Files.createDirectory(Path.of(args[0], "small")), 3, 0)) {
            cluster.create("orders", 300, 2);
            measure("3 brokers", cluster.node(cluster.controllerId() % 3 + 1), loads, idleSeconds);
        }
        try (ProcessCluster cluster = LargeCluster.startVoter(Files.createDirectory(Path.of(args[0], "large")))) {
            Heartbeaters brokers = LargeCluster.startBrokers(cluster);
            try (brokers) {
                LargeCluster.fill(cluster);
                measure("300 brokers", cluster.node(1), loads, idleSeconds);
            }
        }
    }

    private static void measure(String name, NodeProcess node, int loads, int idleSeconds) throws InterruptedException {
        String page = "http://" + node.host() + ":" + node.httpPort() + "/";
        try (Browser browser = new Browser()) {
            browser.open(page + "livez"); // a new browser starts its network service at the first request
            for (int i = 0; i < loads; i++) {
                browser.open("about:blank");
                TimeUnit.SECONDS.sleep(idleSeconds); // lets the machine and the status stream go idle
                browser.open(page);
                browser.sees("#controller", "Node");
                PageSize size = PageSize.of(browser);
                String times = browser.evaluate("['first-view', 'first-contentful-paint']"
                        + ".map(name => performance.getEntriesByName(name)[0]?.startTime).map(Math.round)");
                System.out.println(name + ": files " + size.fileBytes() + " bytes, status " + size.statusBytes()
                        + " bytes with gzip; first view, painted (ms): " + times);
            }
        }
    }
}
