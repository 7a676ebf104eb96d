package demo;

import demo.Broker.Role;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.stream.Collectors;

/** A primary and its backup, each with a {@link Producer}. Use it from one thread. */
final class Pair {
    private static final int MESSAGES_TO_SETTLE = 10;

    private final LocalCluster cluster;
    private final int primary;
    private final int backup;
    private final boolean failsBack;
    private final Ledger ledger = new Ledger();
    private final Map<Integer, Role> roles = new ConcurrentHashMap<>();
    private final List<Producer> producers;

    Pair(LocalCluster cluster, int primary, int backup, boolean failsBack) {
        this.cluster = cluster;
        this.primary = primary;
        this.backup = backup;
        this.failsBack = failsBack;
        producers =
                List.of(Producer.start(primary, port(primary), ledger), Producer.start(backup, port(backup), ledger));
    }

    /** Starts a broker, once its previous process has ended. */
    void start(int node) throws IOException, InterruptedException {
        if (roles.containsKey(node)) {
            cluster.await("the exit of broker " + node, cluster.process(node)::hasEnded);
        }
        roles.put(node, Role.NONE);
        Path config = Files.writeString(cluster.directory(node).resolve("broker.xml"), config(node));
        cluster.launch(node, line -> readRole(node, line), Broker.class, config.toString());
    }

    private String config(int node) throws IOException {
        Addresses at = cluster.addresses();
        String properties = cluster.properties(node).entrySet().stream()
                .map(each -> "<property key=\"" + each.getKey() + "\" value=\"" + escape(each.getValue()) + "\"/>")
                .collect(Collectors.joining("\n"));
        return Files.readString(Path.of("broker.xml"))
                .replace("{role}", node == primary ? "primary" : "backup")
                .replace("{options}", node == primary ? "" : "<allow-failback>" + failsBack + "</allow-failback>")
                .replace("{listener}", at.bound(port(node)))
                .replace("{self}", at.advertised(port(node)))
                .replace("{peer}", at.advertised(port(other(node))))
                .replace("{manager}", cluster.backend().manager().getName())
                .replace("{properties}", properties)
                .replace("{directory}", escape(cluster.directory(node).toString()));
    }

    private static String escape(String text) {
        return text.replace("&", "&amp;").replace("<", "&lt;").replace("\"", "&quot;");
    }

    private void readRole(int node, String line) {
        for (Role role : Role.values()) {
            if (line.equals(role.line())) {
                roles.put(node, role);
            }
        }
    }

    /** Waits until that broker acknowledges messages, and the other one is in sync. */
    void awaitSettled(int active) throws IOException, InterruptedException {
        cluster.await(
                "broker " + active + " to be active and replicated",
                () -> role(active) == Role.ACTIVE && role(other(active)) == Role.IN_SYNC);
        awaitMessages(active);
    }

    void awaitMessages(int node) throws IOException, InterruptedException {
        long count = ledger.count(node) + MESSAGES_TO_SETTLE;
        cluster.await("acknowledgements of broker " + node, () -> ledger.count(node) >= count);
    }

    /** Signals the active broker, and returns the producers' longest wait until the other one acknowledges messages. */
    Duration failOver(int active, String signal) throws IOException, InterruptedException {
        long startNs = System.nanoTime();
        cluster.process(active).signal(signal);
        awaitMessages(other(active));
        return ledger.longestWaitSince(startNs);
    }

    /** Reads the queue of the active broker, and throws if a message is lost or both brokers have acknowledged in one period. */
    void check(int active) throws IOException {
        Set<String> acknowledged = ledger.ids();
        List<String> problems = ledger.problems(acknowledged, Producer.browse(port(active)));
        if (!problems.isEmpty()) {
            throw new IOException(String.join("\n", problems));
        }
    }

    Role role(int node) {
        return roles.getOrDefault(node, Role.NONE);
    }

    int other(int node) {
        return node == primary ? backup : primary;
    }

    Ledger ledger() {
        return ledger;
    }

    private int port(int node) {
        return cluster.addresses().artemisPort(node);
    }

    void stopProducers() {
        producers.forEach(Producer::stop);
    }
}
