package cdc;

import io.muster.agent.Ownership;
import java.nio.ByteBuffer;
import java.util.Collection;
import java.util.HashMap;
import java.util.Map;
import java.util.Properties;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.Future;
import org.apache.kafka.common.utils.Utils;
import org.apache.kafka.connect.runtime.WorkerConfig;
import org.apache.kafka.connect.storage.OffsetBackingStore;
import org.apache.kafka.connect.util.Callback;

/**
 * Stores a connector's offset as the checkpoint of its partition. A PostgreSQL connector has one offset, so its key is
 * not stored. Thread-safe.
 */
public final class CheckpointStore implements OffsetBackingStore {
    /** By connector, because the engine creates its store from a class name. */
    private static final Map<Object, Ownership> LATEST = new ConcurrentHashMap<>();

    private volatile Ownership ownership;

    /** Makes the engine with this config use the ownership. The connector's previous engine must have stopped. */
    static void register(Properties config, Ownership ownership) {
        config.put("offset.storage", CheckpointStore.class.getName());
        LATEST.put(config.get("name"), ownership);
    }

    @Override
    public void configure(WorkerConfig config) {
        ownership = LATEST.get(config.originals().get("name"));
    }

    /**
     * Returns only a committed offset. The connector confirms it to PostgreSQL, which may discard the earlier log.
     * So {@code MemoryOffsetBackingStore}, which shows an offset before it is saved, is no safe base class.
     */
    @Override
    public Future<Map<ByteBuffer, ByteBuffer>> get(Collection<ByteBuffer> keys) {
        Map<ByteBuffer, ByteBuffer> offsets = new HashMap<>();
        for (ByteBuffer key : keys) {
            offsets.put(key, ownership.checkpoint().map(ByteBuffer::wrap).orElse(null));
        }
        return CompletableFuture.completedFuture(offsets);
    }

    @Override
    public Future<Void> set(Map<ByteBuffer, ByteBuffer> offsets, Callback<Void> callback) {
        if (offsets.size() != 1) {
            throw new IllegalArgumentException("This store holds one offset, but the connector has " + offsets.size());
        }
        byte[] offset = Utils.toArray(offsets.values().iterator().next());
        CompletableFuture<Void> saved = ownership.saveCheckpoint(offset).toCompletableFuture();
        return saved.whenComplete((unused, error) -> {
            callback.onCompletion(error, null);
            if (error != null) { // the engine would only log it
                ownership.giveUp("its offset cannot be saved: " + error.getMessage());
            }
        });
    }

    @Override
    public Set<Map<String, Object>> connectorPartitions(String connector) {
        return Set.of(); // only Kafka Connect's REST API asks
    }

    @Override
    public void start() {}

    @Override
    public void stop() {}
}
