package ha;

import java.util.Objects;
import java.util.concurrent.CompletableFuture;
import org.apache.flink.api.common.JobStatus;
import org.apache.flink.runtime.checkpoint.CheckpointIDCounter;

/** The id of a job's next checkpoint. An id is committed before it is used, so no leader repeats one. */
record Counter(Manifest manifest, String key) implements CheckpointIDCounter {
    private static final Long FIRST = (long) INITIAL_CHECKPOINT_ID;

    @Override
    public void start() {}

    @Override
    public long get() {
        return (Long) Objects.requireNonNullElse(manifest.get(key), FIRST);
    }

    @Override
    public long getAndIncrement() throws Exception {
        return manifest.change(entries -> {
            long id = (Long) entries.getOrDefault(key, FIRST);
            entries.put(key, id + 1);
            return id;
        });
    }

    @Override
    public void setCount(long id) throws Exception {
        manifest.change(entries -> entries.put(key, id));
    }

    @Override
    public CompletableFuture<Void> shutdown(JobStatus status) {
        try {
            if (status.isGloballyTerminalState()) {
                manifest.change(entries -> entries.remove(key));
            }
            return CompletableFuture.completedFuture(null);
        } catch (Exception e) {
            return CompletableFuture.failedFuture(e);
        }
    }
}
