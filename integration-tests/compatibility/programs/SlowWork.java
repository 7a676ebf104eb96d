import io.muster.Muster;
import io.muster.agent.NotOwnerException;
import io.muster.agent.Ownership;
import io.muster.agent.Partition;
import io.muster.agent.Workload;
import java.nio.file.Path;
import java.time.Duration;
import java.util.function.BiConsumer;
import java.util.function.ToLongBiFunction;

/**
 * An application whose work takes time, with the API of every release. It declares no timeout and reports no progress.
 *
 * <p>{@code durationMs} gives the time of "prepare", "lead" and "job" for a partition; an owner runs its jobs back to back, unless they take
 * no time. {@code journal} gets those three when they begin, and "served", "release", "done" for a job, and "refused" if it is not confirmed.
 */
public class SlowWork implements Workload {
    private final ToLongBiFunction<String, Integer> durationMs;
    private final BiConsumer<String, Integer> journal;

    SlowWork(ToLongBiFunction<String, Integer> durationMs, BiConsumer<String, Integer> journal) {
        this.durationMs = durationMs;
        this.journal = journal;
    }

    public static Muster start(Path config, ToLongBiFunction<String, Integer> durationMs, BiConsumer<String, Integer> journal) {
        return Muster.builder(config).shutdownHook(false).onFailure(exit -> journal.accept("exit", -1)).handles("work").join(new SlowWork(durationMs, journal));
    }

    private void work(String step, Partition partition) throws InterruptedException {
        journal.accept(step, partition.number());
        Thread.sleep(durationMs.applyAsLong(step, partition.number()));
    }

    @Override
    public void prepare(Partition partition) throws InterruptedException {
        work("prepare", partition);
    }

    @Override
    public void lead(Ownership ownership) throws InterruptedException {
        work("lead", ownership.partition());
        journal.accept("served", ownership.partition().number());
        if (durationMs.applyAsLong("job", ownership.partition().number()) > 0) {
            Thread jobs = new Thread(() -> runJobs(ownership));
            jobs.setDaemon(true);
            jobs.start();
        }
    }

    private void runJobs(Ownership ownership) {
        boolean[] isRunning = {false};
        try {
            while (true) {
                ownership.guardAndConfirm(() -> {
                    isRunning[0] = true;
                    work("job", ownership.partition());
                    journal.accept("done", ownership.partition().number());
                    return true;
                });
                isRunning[0] = false;
            }
        } catch (NotOwnerException e) {
            if (isRunning[0]) {
                journal.accept("refused", ownership.partition().number());
            }
        } catch (Exception e) {
            throw new IllegalStateException(e);
        }
    }

    @Override
    public void release(Ownership ownership, Duration timeLeft) {
        journal.accept("release", ownership.partition().number());
    }
}
