package io.muster.testkit.witness;

/** Receives every beat that arrives at a {@link WitnessSink}. */
@FunctionalInterface
public interface BeatObserver {
    /**
     * @param node who sent it
     * @param accepted false if the sink refused it
     * @param arrivalNanos {@link System#nanoTime} of the sink's process
     */
    void judged(int node, Beat beat, boolean accepted, long arrivalNanos);
}
