package io.muster.spring;

import io.muster.InternalBuilder;
import io.muster.agent.Ownership;
import io.muster.agent.Workload;
import java.time.Duration;
import java.util.LinkedHashSet;
import java.util.Set;
import org.jspecify.annotations.Nullable;

/** Holds the ownerships of a job that is granted before Spring starts its scheduled tasks. Thread-safe. */
final class DeferredWorkload implements Workload {
    private final Set<Ownership> early = new LinkedHashSet<>();
    private @Nullable Workload job;

    synchronized void start(Workload started) {
        job = started;
        for (Ownership ownership : early) {
            try {
                started.lead(ownership);
            } catch (Exception e) {
                ownership.giveUp("its schedule could not start: " + e);
            }
        }
        early.clear();
    }

    @Override
    public synchronized void lead(Ownership ownership) throws Exception {
        if (job == null) {
            early.add(ownership);
            InternalBuilder.expectJob(ownership);
        } else {
            job.lead(ownership);
        }
    }

    @Override
    public synchronized void release(Ownership ownership, Duration timeLeft) throws Exception {
        if (job == null) {
            early.remove(ownership);
        } else {
            job.release(ownership, timeLeft);
        }
    }
}
