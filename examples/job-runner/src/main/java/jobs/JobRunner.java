package jobs;

import io.muster.agent.NotOwnerException;
import io.muster.agent.Ownership;
import io.muster.agent.Partition;
import io.muster.agent.Workload;
import java.time.Duration;
import java.util.Map;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.Future;
import java.util.concurrent.ScheduledExecutorService;
import java.util.concurrent.TimeUnit;

/** Does the jobs of each partition that this node leads, one after the other. */
public final class JobRunner implements Workload {
    private final JobStore store;
    private final ScheduledExecutorService threads;
    private final Duration pause;
    private final Map<Partition, Future<?>> running = new ConcurrentHashMap<>();

    /** @param pause time between two jobs of a partition */
    public JobRunner(JobStore store, ScheduledExecutorService threads, Duration pause) {
        this.store = store;
        this.threads = threads;
        this.pause = pause;
    }

    @Override
    public void lead(Ownership ownership) throws Exception {
        ownership.guard(() -> store.claim(ownership.partition().number(), ownership.epoch()));
        running.put(
                ownership.partition(),
                threads.scheduleWithFixedDelay(() -> doNext(ownership), 0, pause.toMillis(), TimeUnit.MILLISECONDS));
    }

    @Override
    public void release(Ownership ownership, Duration timeLeft) {
        // A job that runs now goes on: the next owner waits for the end of the guarded action.
        running.remove(ownership.partition()).cancel(false);
    }

    private void doNext(Ownership ownership) {
        try {
            ownership.guard(() -> store.payNext(ownership.partition().number(), ownership.epoch()));
        } catch (NotOwnerException e) {
            // The ownership is suspended and this is tried again, or it has ended and release() follows.
        } catch (Exception e) {
            System.err.println("A job of " + ownership.partition() + " failed and is tried again: " + e.getMessage());
        }
    }
}
