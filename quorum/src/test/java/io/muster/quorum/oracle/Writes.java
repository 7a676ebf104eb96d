package io.muster.quorum.oracle;

import com.google.protobuf.ByteString;
import io.muster.log.v1.Batch;
import io.muster.log.v1.ClusterRecord;
import io.muster.log.v1.Record;
import io.muster.log.v1.RequestRecord;
import io.muster.metadata.image.MetadataImage;
import io.muster.metadata.log.AppendOutcome;
import io.muster.metadata.record.LogCodec;
import io.muster.quorum.oracle.Tally.Event;
import io.muster.task.Threads;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Queue;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentLinkedQueue;
import java.util.concurrent.Executors;
import java.util.concurrent.ScheduledExecutorService;
import java.util.concurrent.TimeUnit;
import java.util.random.RandomGenerator;

/** Keeps writing through every voter that believes that it leads, and remembers the acknowledged writes. Thread-safe. */
final class Writes implements AutoCloseable {
    private static final long INTERVAL_MS = 15;
    private static final int BURST_MAX = 3;

    /** Large enough to fill log segments, and for snapshots of several chunks. */
    private static final int BYTES_MAX = 1500;

    private final Quorum quorum;
    private final String cluster;
    private final RandomGenerator random;
    private final Tally tally;
    private final long startMs = System.currentTimeMillis();
    private final Queue<String> acknowledged = new ConcurrentLinkedQueue<>();
    private final ScheduledExecutorService thread =
            Executors.newSingleThreadScheduledExecutor(Threads.daemons("oracle-writes"));

    /** The last write of each epoch. Confined to the thread. */
    private final Map<Long, CompletableFuture<?>> inProgress = new HashMap<>();

    private int count;
    private volatile boolean isPaused;

    Writes(Quorum quorum, String cluster, RandomGenerator random, Tally tally) {
        this.quorum = quorum;
        this.cluster = cluster;
        this.random = random;
        this.tally = tally;
    }

    void start() {
        var unused = thread.scheduleWithFixedDelay(
                () -> Delays.runAs(
                        Delays.Activity.ORACLE, () -> quorum.running().forEach(this::burst)),
                0,
                INTERVAL_MS,
                TimeUnit.MILLISECONDS);
    }

    void pause(boolean pause) {
        isPaused = pause;
    }

    private void burst(RunningVoter voter) {
        long epoch = voter.leadingEpoch();
        CompletableFuture<?> last = inProgress.get(epoch);
        if (!isPaused && epoch != 0 && (last == null || last.isDone())) {
            long offset = voter.log.image().nextOffset();
            int size = random.nextInt(1, BURST_MAX + 1);
            for (int i = 0; i < size; i++) {
                inProgress.put(epoch, write(voter, epoch, offset + i));
            }
        }
    }

    private CompletableFuture<?> write(RunningVoter voter, long epoch, long offset) {
        String id = "write-" + count++;
        Record.Builder record = offset == 0
                ? Record.newBuilder().setCluster(ClusterRecord.newBuilder().setClusterId(cluster))
                : Record.newBuilder()
                        .setRequest(RequestRecord.newBuilder().setRequestId(id).setReply(payload()));
        Batch batch = Batch.newBuilder()
                .setControllerEpoch(epoch)
                .setBaseOffset(offset)
                .setTimestampMs(startMs + offset)
                .addRecords(record)
                .build();
        return voter.log
                .append(LogCodec.entry(LogCodec.FIRST_LEVEL, epoch, List.of(batch)))
                .thenAccept(outcome -> {
                    if (outcome == AppendOutcome.COMMITTED && offset > 0) {
                        acknowledged.add(id);
                        tally.add(Event.ACKNOWLEDGED_WRITES);
                    }
                })
                .toCompletableFuture();
    }

    private ByteString payload() {
        byte[] bytes = new byte[random.nextInt(BYTES_MAX)];
        random.nextBytes(bytes);
        return ByteString.copyFrom(bytes);
    }

    /** The request ids so far. */
    List<String> acknowledged() {
        return List.copyOf(acknowledged);
    }

    static List<String> missingIn(MetadataImage image, List<String> ids) {
        return ids.stream().filter(id -> image.request(id).isEmpty()).toList();
    }

    /** Starts no more writes. */
    void stop() {
        thread.close();
    }

    @Override
    public void close() {
        stop();
    }
}
