package io.muster.quorum.durability;

import java.io.IOException;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ExecutionException;
import java.util.function.LongSupplier;
import org.apache.ratis.statemachine.StateMachine;
import org.apache.ratis.util.function.CheckedRunnable;
import org.jspecify.annotations.Nullable;

/**
 * Corrects Ratis's flush index while a truncation is in progress. Ratis replaces entries in memory at once, but lowers that index only
 * after it has truncated the files. Until then the index covers new entries that are not on the disk.
 *
 * <p>Ratis calls {@link #truncate} before it replaces the entries. Its log thread waits for the returned future just before it lowers the
 * index, and calls {@link #flush} before it raises the index again. Thread-safe.
 */
public final class Truncations implements StateMachine.DataApi {
    private final CheckedRunnable<IOException> beforeFlush;
    private long requested;
    private long executed;
    private long firstReplaced = Long.MAX_VALUE;

    /** @param beforeFlush throws if the entries must not count as written */
    Truncations(CheckedRunnable<IOException> beforeFlush) {
        this.beforeFlush = beforeFlush;
    }

    /** The last entry of the log in memory that is known to be on the disk. */
    synchronized long durableIndex(LongSupplier flushIndex) {
        return Math.min(flushIndex.getAsLong(), firstReplaced - 1);
    }

    @Override
    public synchronized CompletableFuture<@Nullable Void> truncate(long index) {
        firstReplaced = Math.min(firstReplaced, index);
        return new Execution(++requested);
    }

    @Override
    public CompletableFuture<@Nullable Void> flush(long index) {
        try {
            beforeFlush.run();
        } catch (IOException e) {
            return CompletableFuture.failedFuture(e);
        }
        synchronized (this) {
            if (executed == requested) {
                firstReplaced = Long.MAX_VALUE;
            }
        }
        return CompletableFuture.completedFuture(null);
    }

    /** Call it when the last truncation has completed. Ratis ignores an I/O error in one, and reports success. */
    synchronized void checkExecuted() throws IOException {
        if (executed < requested) {
            throw new IOException("the Raft log could not be truncated");
        }
    }

    private synchronized void executed(long number) {
        executed = Math.max(executed, number);
    }

    /** Notices when the log thread waits for it. */
    private final class Execution extends CompletableFuture<@Nullable Void> {
        private final long number;

        Execution(long number) {
            this.number = number;
            complete(null);
        }

        @Override
        public @Nullable Void get() throws InterruptedException, ExecutionException {
            executed(number);
            return super.get();
        }
    }
}
