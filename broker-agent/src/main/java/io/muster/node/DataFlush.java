package io.muster.node;

import io.muster.agent.work.Boundary;
import io.muster.logging.SafeLogger;
import io.muster.task.Threads;
import io.muster.task.Waits;
import io.muster.text.Lengths;
import java.nio.file.Path;
import java.time.Duration;
import java.util.concurrent.CountDownLatch;

/** Runs the application's flush during an orderly stop, and then marks its data directory clean. Thread-safe. */
public final class DataFlush {
    private static final SafeLogger LOG = SafeLogger.of(DataFlush.class);

    private final Path dir;
    private final AutoCloseable flush;
    private final Runnable markClean;
    private final Boundary boundary = new Boundary();

    /** After the timeout the node unlocks its {@code log.dir}, so another member may be using the data. */
    private volatile boolean isAbandoned;

    public DataFlush(Path dir, AutoCloseable flush, Runnable markClean) {
        this.dir = dir;
        this.flush = flush;
        this.markClean = markClean;
    }

    /** Returns after {@code timeout} at the latest: the disk may hang. */
    void run(Duration timeout) {
        CountDownLatch done = new CountDownLatch(1);
        Threads.startOrRun("muster-flush", true, () -> {
            Throwable failure = boundary.make(() -> {
                flush.close();
                if (!isAbandoned) {
                    markClean.run();
                }
            });
            if (failure != null) {
                LOG.error("Flushing {} failed, so this stop is unclean", dir, failure);
            }
            done.countDown();
        });
        if (!Waits.uninterruptibly(done, Waits.deadlineNs(timeout))) {
            isAbandoned = true;
            LOG.error(
                    "Flushing {} timed out after {}, so this stop is unclean. Check the disk, or raise shutdown.timeout.ms",
                    dir,
                    Lengths.words(timeout));
        }
    }

    /** True on the thread of the flush, which must not wait for the node to stop. */
    boolean isInside() {
        return boundary.isInside();
    }
}
