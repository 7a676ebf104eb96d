package io.muster.bench;

import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import org.apache.kafka.common.ElectionType;
import org.apache.kafka.common.Uuid;
import org.apache.kafka.common.message.CreateTopicsRequestData;
import org.apache.kafka.common.message.CreateTopicsRequestData.CreatableTopic;
import org.apache.kafka.common.protocol.Errors;
import org.apache.kafka.common.requests.AbstractRequest;
import org.apache.kafka.common.requests.AbstractResponse;
import org.apache.kafka.common.requests.CreateTopicsRequest;
import org.apache.kafka.common.requests.ElectLeadersRequest;
import org.apache.kafka.common.requests.MetadataRequest;
import org.apache.kafka.common.requests.MetadataResponse;

/** Three Kafka processes in KRaft mode, with the heap, collector and compilers that {@code muster node} uses. */
final class KafkaProcesses extends ComparedCluster {
    private static final int TIMEOUT_MS = (int) TIMEOUT.toMillis();
    private static final long ELECTION_PAUSE_NS = 1_000_000_000L;

    private final String classPath;
    private final String settings;
    private final String clusterId = Uuid.randomUuid().toString();
    private final ExecutorService callers = Executors.newCachedThreadPool();
    private final Map<Integer, KafkaConnection> connections = new ConcurrentHashMap<>();
    private volatile int lastController = 1;
    private long electedNs = System.nanoTime();

    /** @param settings further lines of each config file */
    KafkaProcesses(Path directory, String classPath, String settings) {
        super(directory);
        this.classPath = classPath;
        this.settings = settings;
    }

    @Override
    void format(int node) {
        writeConfig(
                node,
                "controller.listener.names=CONTROLLER\nlisteners=PLAINTEXT://" + HOST + ":" + brokerPort(node)
                        + ",CONTROLLER://" + HOST + ":" + quorumPort(node) + "\n" + settings);
        launcher.run(node, java("kafka.tools.StorageTool", "format", "--cluster-id=" + clusterId, "-c", config(node)));
    }

    @Override
    List<String> command(int node) {
        return java("kafka.Kafka", config(node));
    }

    private List<String> java(String... arguments) {
        List<String> command = new ArrayList<>(List.of(
                Path.of(System.getProperty("java.home"), "bin", "java").toString(),
                "-XX:+UseG1GC",
                "-Xms256m",
                "-Xmx512m",
                "-cp",
                classPath));
        if (Runtime.getRuntime().availableProcessors() <= 2) {
            command.addAll(List.of("-XX:TieredStopAtLevel=1", "-XX:ReservedCodeCacheSize=128m"));
        }
        command.addAll(List.of(arguments));
        return command;
    }

    @Override
    void awaitBrokers() {
        NODES.forEach(node -> await("three unfenced brokers", () -> listsAllBrokers(node)));
    }

    private boolean listsAllBrokers(int node) {
        try {
            return metadata(node, List.of()).brokers().size() == NODES.size();
        } catch (IOException e) {
            return false;
        }
    }

    private MetadataResponse metadata(int node, List<String> topics) throws IOException {
        return (MetadataResponse)
                KafkaConnection.askOnce(brokerPort(node), new MetadataRequest.Builder(topics, false).build());
    }

    @Override
    int controller() {
        askController(0, creation("probe", 1, 1, true));
        return lastController;
    }

    @Override
    CompletionStage<?> create(int caller, String name, int partitions, int replicas) {
        return CompletableFuture.runAsync(
                () -> askController(caller, creation(name, partitions, replicas, false)), callers);
    }

    private static AbstractRequest creation(String name, int partitions, int replicas, boolean validateOnly) {
        CreateTopicsRequestData data =
                new CreateTopicsRequestData().setTimeoutMs(TIMEOUT_MS).setValidateOnly(validateOnly);
        data.topics()
                .add(new CreatableTopic()
                        .setName(name)
                        .setNumPartitions(partitions)
                        .setReplicationFactor((short) replicas));
        return new CreateTopicsRequest.Builder(data).build();
    }

    private void askController(int caller, AbstractRequest request) {
        await("a controller", () -> {
            int first = lastController;
            return isAnswered(caller, first, request)
                    || NODES.stream().anyMatch(node -> node != first && isAnswered(caller, node, request));
        });
    }

    /** False if the node is down or is not the controller. */
    private boolean isAnswered(int caller, int node, AbstractRequest request) {
        AbstractResponse response;
        try {
            response = connection(caller, quorumPort(node)).ask(request);
        } catch (IOException e) {
            disconnect(caller);
            return false;
        }
        Errors error = response.errorCounts().keySet().iterator().next();
        if (error == Errors.NOT_CONTROLLER) {
            return false;
        }
        error.maybeThrow();
        lastController = node;
        return true;
    }

    private KafkaConnection connection(int caller, int port) throws IOException {
        KafkaConnection connection = connections.get(caller);
        if (connection == null || !connection.isTo(port)) {
            disconnect(caller);
            connection = new KafkaConnection(port);
            connections.put(caller, connection);
        }
        return connection;
    }

    private void disconnect(int caller) {
        KafkaConnection connection = connections.remove(caller);
        if (connection != null) {
            connection.close();
        }
    }

    /** Asks the broker in the controller's process, which is not killed meanwhile. */
    @Override
    Map<Integer, Integer> leaders(String name) {
        Map<Integer, Integer> led = new HashMap<>();
        try {
            metadata(lastController, List.of(name)).topicMetadata().stream()
                    .flatMap(topic -> topic.partitionMetadata().stream())
                    .forEach(partition -> partition.leaderId.ifPresent(leader -> led.merge(leader, 1, Integer::sum)));
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
        return led;
    }

    @Override
    void rebalance() {
        if (System.nanoTime() - electedNs < ELECTION_PAUSE_NS) {
            return;
        }
        electedNs = System.nanoTime();
        try {
            KafkaConnection.askOnce(
                    quorumPort(controller()),
                    new ElectLeadersRequest.Builder(ElectionType.PREFERRED, null, TIMEOUT_MS).build());
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }

    @Override
    public void close() {
        callers.shutdownNow();
        connections.values().forEach(KafkaConnection::close);
        super.close();
    }
}
