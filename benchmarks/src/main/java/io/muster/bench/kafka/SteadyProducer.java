package io.muster.bench.kafka;

import java.time.Duration;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Queue;
import java.util.concurrent.ConcurrentLinkedQueue;
import java.util.concurrent.ConcurrentSkipListSet;
import java.util.concurrent.Executors;
import java.util.concurrent.ScheduledExecutorService;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicLong;
import java.util.concurrent.atomic.AtomicReference;
import org.apache.kafka.clients.producer.KafkaProducer;
import org.apache.kafka.clients.producer.ProducerRecord;
import org.apache.kafka.common.serialization.StringSerializer;
import org.jspecify.annotations.Nullable;

/**
 * Kafka's producer at a steady rate, to all partitions in turn, with {@code acks=all} and unlimited retries. A wait counts from the time at
 * which the record was due, so a blocked {@code send} hides none. Thread-safe.
 */
final class SteadyProducer implements AutoCloseable {
    private static final Map<String, Object> SHORT_TIMEOUTS = Map.of(
            "request.timeout.ms", 1_000,
            "socket.connection.setup.timeout.ms", 1_000,
            "retry.backoff.ms", 20,
            "retry.backoff.max.ms", 50,
            "reconnect.backoff.ms", 20,
            "reconnect.backoff.max.ms", 100);

    /** A value is this and a number that counts up from 0. */
    static final String PREFIX = "record-";

    private final KafkaProducer<String, String> producer;
    private final String topic;
    private final int partitions;
    private final long intervalNs;
    private final long startNs;
    private final ScheduledExecutorService timer = Executors.newSingleThreadScheduledExecutor();
    private final AtomicLong next = new AtomicLong();
    private final ConcurrentSkipListSet<Long> pending = new ConcurrentSkipListSet<>();
    private final Queue<TopicRecord> acknowledged = new ConcurrentLinkedQueue<>();
    private final AtomicLong longestWaitNs = new AtomicLong();
    private final AtomicReference<@Nullable Exception> failure = new AtomicReference<>();

    SteadyProducer(String bootstrap, String topic, int partitions, int perSecond, boolean isIdempotent) {
        Map<String, Object> config = clientConfig(bootstrap);
        config.putAll(Map.of("acks", "all", "enable.idempotence", isIdempotent, "linger.ms", 0));
        this.producer = new KafkaProducer<>(config, new StringSerializer(), new StringSerializer());
        this.topic = topic;
        this.partitions = partitions;
        this.intervalNs = TimeUnit.SECONDS.toNanos(1) / perSecond;
        this.startNs = System.nanoTime();
        var unused = timer.scheduleAtFixedRate(this::send, 0, intervalNs, TimeUnit.NANOSECONDS);
    }

    /** The settings of every client. */
    static Map<String, Object> clientConfig(String bootstrap) {
        Map<String, Object> config = new HashMap<>(SHORT_TIMEOUTS);
        config.put("bootstrap.servers", bootstrap);
        return config;
    }

    private void send() {
        long number = next.get();
        pending.add(number);
        next.incrementAndGet();
        String value = PREFIX + number;
        var record = new ProducerRecord<String, String>(topic, (int) (number % partitions), null, value);
        var unused = producer.send(record, (stored, error) -> {
            if (error == null) {
                acknowledged.add(new TopicRecord(stored.partition(), stored.offset(), value));
                longestWaitNs.accumulateAndGet(System.nanoTime() - startNs - number * intervalNs, Math::max);
            } else {
                failure.compareAndSet(null, error);
            }
            pending.remove(number);
        });
    }

    /** Waits until each partition has acknowledged one more record, and all earlier ones. Throws if the producer has given one up. */
    void awaitRound() {
        long goal = next.get() + partitions;
        while (next.get() < goal || pending.lower(goal) != null) {
            sleep(Duration.ofMillis(10)); // delivery.timeout.ms limits this
        }
        Exception first = failure.get();
        if (first != null) {
            throw new IllegalStateException("The producer gave up a record: " + first, first);
        }
    }

    /** The longest wait for an acknowledgement since the last call. */
    double takeLongestWaitMs() {
        return longestWaitNs.getAndSet(0) / 1e6;
    }

    List<TopicRecord> acknowledged() {
        return List.copyOf(acknowledged);
    }

    static void sleep(Duration duration) {
        try {
            Thread.sleep(duration.toMillis());
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
            throw new IllegalStateException(e);
        }
    }

    @Override
    public void close() {
        timer.shutdownNow();
        producer.close(Duration.ZERO);
    }
}
