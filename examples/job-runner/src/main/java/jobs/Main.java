package jobs;

import io.muster.Muster;
import java.nio.file.Path;
import java.time.Duration;
import java.util.concurrent.Executors;
import java.util.concurrent.ScheduledExecutorService;

/** One node of the job runner; it ends when every job is done. Arguments: config file, JDBC URL of the database. */
public final class Main {
    private Main() {}

    public static void main(String[] args) throws Exception {
        JobStore store = new JobStore(args[1]);
        ScheduledExecutorService threads = Executors.newScheduledThreadPool(4);
        JobRunner runner = new JobRunner(store, threads, Duration.ofMillis(100));
        // The token rows are for this resource only.
        try (Muster muster = Muster.builder(Path.of(args[0])).handles("jobs").join(runner)) {
            while (store.open() > 0) {
                Thread.sleep(200);
            }
            if (store.wrong() > 0) {
                throw new IllegalStateException(store.wrong() + " payments are wrong");
            }
            System.out.println("Node " + muster.nodeId() + ": every job was paid once.");
        } finally {
            threads.shutdown();
        }
    }
}
