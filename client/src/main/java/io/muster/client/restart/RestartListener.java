package io.muster.client.restart;

import java.util.List;

/** Listener for the progress of a rolling restart. Called on the thread that runs it. */
@FunctionalInterface
public interface RestartListener {
    /**
     * Called when a step starts, and then about twice a second while it lasts.
     *
     * @param step the step
     * @param brokers node ids of the batch
     * @param waitsFor the reason for waiting, as a clause for an operator; empty when the step starts
     */
    void onProgress(RestartStep step, List<Integer> brokers, String waitsFor);
}
