package io.muster.agent.work;

import io.muster.agent.Ownership;
import io.muster.metadata.image.broker.HandledResources;
import java.time.Duration;

/**
 * The workload of a broker without an application, or of a candidacy that only waits for the ownership: always ready, and does nothing. Such
 * a broker gets work only in a cluster without applications.
 */
public final class NoWorkload implements Restricted {
    @Override
    public HandledResources handled() {
        return HandledResources.NONE;
    }

    @Override
    public void lead(Ownership ownership) {}

    @Override
    public void release(Ownership ownership, Duration timeLeft) {}
}
