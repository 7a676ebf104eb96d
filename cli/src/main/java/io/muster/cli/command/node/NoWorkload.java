package io.muster.cli.command.node;

import io.muster.agent.Ownership;
import io.muster.agent.Workload;
import java.time.Duration;

/** The workload of a broker without an application: always ready, and does nothing. */
public final class NoWorkload implements Workload {
    @Override
    public void lead(Ownership ownership) {}

    @Override
    public void release(Ownership ownership, Duration timeLeft) {}
}
