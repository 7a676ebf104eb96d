package cdc;

import io.muster.agent.Ownership;
import io.muster.agent.RetryLater;
import io.muster.agent.Workload;
import java.time.Duration;
import java.util.Map;
import java.util.Properties;
import java.util.concurrent.ConcurrentHashMap;
import java.util.function.Consumer;
import org.apache.kafka.connect.source.SourceRecord;

/** Runs an engine for each table that this node leads. */
final class Connectors implements Workload {
    private final Properties settings;
    private final Consumer<SourceRecord> sink;
    private final Map<Ownership, Engine> engines = new ConcurrentHashMap<>();

    /** @param settings Debezium's, for all connectors */
    Connectors(Properties settings, Consumer<SourceRecord> sink) {
        this.settings = settings;
        this.sink = sink;
    }

    @Override
    public void lead(Ownership ownership) throws Exception {
        String table = ownership.partition().resource();
        if (!ownership.guard(() -> Slots.evict(settings, table))) {
            throw new RetryLater(Duration.ofMillis(500), "the last owner still has the replication slot " + table);
        }
        Properties config = new Properties();
        config.putAll(settings);
        for (String key : new String[] {"name", "topic.prefix", "slot.name", "publication.name"}) {
            config.put(key, table);
        }
        config.put("table.include.list", "public\\." + table);
        Delivery delivery = new Delivery(change -> {
            try (Ownership.Hold hold = ownership.hold()) {
                sink.accept(change);
            }
        });
        CheckpointStore.register(config, ownership);
        engines.put(ownership, Engine.start(config, delivery, ownership::giveUp));
    }

    /** The guard is still open, so the delivery can reach a position that is safe to save. */
    @Override
    public void beforeRelease(Ownership ownership, Duration timeLeft) throws InterruptedException {
        engines.get(ownership).delivery().finish(timeLeft.dividedBy(2));
    }

    @Override
    public void release(Ownership ownership, Duration timeLeft) throws Exception {
        Engine engine = engines.remove(ownership);
        if (engine != null) { // lead may have thrown
            engine.stop();
        }
    }
}
