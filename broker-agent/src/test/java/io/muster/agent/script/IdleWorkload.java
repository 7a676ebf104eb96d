package io.muster.agent.script;

import io.muster.agent.Ownership;
import io.muster.agent.Workload;
import java.time.Duration;

/** For tests that play the application's calls by hand. */
public final class IdleWorkload implements Workload {
    @Override
    public void lead(Ownership ownership) {}

    @Override
    public void release(Ownership ownership, Duration timeLeft) {}
}
