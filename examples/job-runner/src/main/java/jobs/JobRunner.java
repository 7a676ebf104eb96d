package jobs;

import io.muster.Workloads;
import io.muster.agent.Ownership;
import io.muster.agent.Workload;
import java.time.Duration;
import java.util.concurrent.ScheduledExecutorService;

/** Does the jobs of each partition that this node leads, one after the other. */
public final class JobRunner implements Workload {
    private final JobStore store;
    private final Workload payments;

    /** @param pause time between two jobs of a partition */
    public JobRunner(JobStore store, ScheduledExecutorService threads, Duration pause) {
        this.store = store;
        this.payments = Workloads.periodic(
                threads, pause, ownership -> store.payNext(ownership.partition().number(), ownership.epoch()));
    }

    @Override
    public void lead(Ownership ownership) throws Exception {
        ownership.guard(() -> store.claim(ownership));
        payments.lead(ownership);
    }

    @Override
    public void release(Ownership ownership, Duration timeLeft) throws Exception {
        // A job that runs now goes on: the next owner waits for the end of the guarded action.
        payments.release(ownership, timeLeft);
    }
}
