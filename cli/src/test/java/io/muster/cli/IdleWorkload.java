package io.muster.cli;

import io.muster.agent.Ownership;
import io.muster.agent.Workload;
import java.time.Duration;

/** Work that does nothing. */
public final class IdleWorkload implements Workload {
    @Override
    public void lead(Ownership ownership) {}

    @Override
    public void release(Ownership ownership, Duration timeLeft) {}
}
