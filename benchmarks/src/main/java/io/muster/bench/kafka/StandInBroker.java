package io.muster.bench.kafka;

import java.io.IOException;
import java.util.List;
import java.util.concurrent.Callable;
import java.util.concurrent.CompletableFuture;
import org.apache.kafka.common.Uuid;
import org.apache.kafka.common.message.BrokerHeartbeatRequestData;
import org.apache.kafka.common.message.BrokerRegistrationRequestData;
import org.apache.kafka.common.message.FetchRequestData;
import org.apache.kafka.common.protocol.ApiKeys;
import org.apache.kafka.common.protocol.Errors;
import org.apache.kafka.common.requests.ApiVersionsRequest;
import org.apache.kafka.common.requests.ApiVersionsResponse;
import org.apache.kafka.common.requests.BrokerHeartbeatRequest;
import org.apache.kafka.common.requests.BrokerHeartbeatResponse;
import org.apache.kafka.common.requests.BrokerRegistrationRequest;
import org.apache.kafka.common.requests.BrokerRegistrationResponse;
import org.apache.kafka.common.requests.FetchRequest;
import org.apache.kafka.common.requests.FetchResponse;

/** What one of Kafka's brokers asks of the controller: it registers, follows the metadata log, and sends heartbeats. It runs until its JVM ends. */
final class StandInBroker {
    private static final int FETCH_WAIT_MS = 500;
    private static final int FETCH_BYTES = 8 << 20;
    private static final long JOINING_PAUSE_MS = 20;

    /** The active controller. */
    record Controller(String clusterId, int port, int epoch) {}

    private final int id;
    private final Controller controller;
    private final Uuid directory = Uuid.randomUuid();
    private final CompletableFuture<Boolean> unfenced = new CompletableFuture<>();
    private final CompletableFuture<Boolean> failed = new CompletableFuture<>();
    private volatile long nextOffset;

    StandInBroker(int id, Controller controller) {
        this.id = id;
        this.controller = controller;
    }

    void start(long heartbeatMs) {
        run(this::followLog);
        run(() -> sendHeartbeats(heartbeatMs));
    }

    /** Waits until it is unfenced. Throws if any of its requests has failed so far. */
    void awaitUnfenced() {
        CompletableFuture.anyOf(failed, unfenced).join();
    }

    private void run(Callable<Boolean> loop) {
        Thread.startVirtualThread(() -> {
            try {
                failed.complete(loop.call());
            } catch (Exception e) {
                failed.completeExceptionally(e);
            }
        });
    }

    private boolean sendHeartbeats(long heartbeatMs) throws IOException, InterruptedException {
        try (KafkaConnection connection = new KafkaConnection(controller.port())) {
            long epoch = register(connection);
            while (nextOffset <= epoch) {
                Thread.sleep(JOINING_PAUSE_MS);
            }
            while (true) {
                var heartbeat = new BrokerHeartbeatRequestData()
                        .setBrokerId(id)
                        .setBrokerEpoch(epoch)
                        .setCurrentMetadataOffset(nextOffset - 1);
                var answer = ((BrokerHeartbeatResponse)
                                connection.send(new BrokerHeartbeatRequest.Builder(heartbeat).build()))
                        .data();
                Errors.forCode(answer.errorCode()).maybeThrow();
                if (!answer.isFenced()) {
                    unfenced.complete(true);
                }
                Thread.sleep(answer.isFenced() ? JOINING_PAUSE_MS : heartbeatMs);
            }
        }
    }

    /** Returns the broker epoch. */
    private long register(KafkaConnection connection) throws IOException {
        var broker = new BrokerRegistrationRequestData()
                .setClusterId(controller.clusterId())
                .setBrokerId(id)
                .setIncarnationId(Uuid.randomUuid())
                .setLogDirs(List.of(directory));
        broker.listeners()
                .add(new BrokerRegistrationRequestData.Listener()
                        .setName("PLAINTEXT")
                        .setHost(ComparedCluster.HOST)
                        .setPort(id));
        var versions = (ApiVersionsResponse) connection.send(new ApiVersionsRequest.Builder().build());
        versions.data()
                .supportedFeatures()
                .forEach(feature -> broker.features()
                        .add(new BrokerRegistrationRequestData.Feature()
                                .setName(feature.name())
                                .setMinSupportedVersion(feature.minVersion())
                                .setMaxSupportedVersion(feature.maxVersion())));
        var answer = ((BrokerRegistrationResponse)
                        connection.send(new BrokerRegistrationRequest.Builder(broker).build()))
                .data();
        Errors.forCode(answer.errorCode()).maybeThrow();
        return answer.brokerEpoch();
    }

    private boolean followLog() throws IOException {
        var position = new FetchRequestData.FetchPartition()
                .setCurrentLeaderEpoch(controller.epoch())
                .setLastFetchedEpoch(0)
                .setReplicaDirectoryId(directory);
        var fetch = new FetchRequestData()
                .setClusterId(controller.clusterId())
                .setMaxWaitMs(FETCH_WAIT_MS)
                .setMaxBytes(FETCH_BYTES)
                .setReplicaState(new FetchRequestData.ReplicaState().setReplicaId(id))
                .setTopics(List.of(new FetchRequestData.FetchTopic()
                        .setTopicId(Uuid.METADATA_TOPIC_ID)
                        .setPartitions(List.of(position))));
        try (KafkaConnection connection = new KafkaConnection(controller.port())) {
            while (true) {
                var answer = (FetchResponse)
                        connection.send(new FetchRequest.SimpleBuilder(fetch).build(ApiKeys.FETCH.latestVersion()));
                var log = answer.data().responses().getFirst().partitions().getFirst();
                Errors.forCode(log.errorCode()).maybeThrow();
                FetchResponse.recordsOrFail(log)
                        .batches()
                        .forEach(batch -> position.setFetchOffset(batch.nextOffset())
                                .setLastFetchedEpoch(batch.partitionLeaderEpoch()));
                nextOffset = position.fetchOffset();
            }
        }
    }
}
