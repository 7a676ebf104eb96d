package io.muster.testkit;

import io.muster.testkit.sim.rounds.SimulationFailed;

/**
 * Thrown if a check failed in a run, or if Muster itself did. The message contains the seed and the preceding events.
 */
public final class RehearsalFailed extends AssertionError {
    private static final long serialVersionUID = 1;

    private final long seed;

    RehearsalFailed(SimulationFailed failed) {
        super(
                "seed " + failed.seed() + ": " + failed.what() + "\n  to replay it step by step: .seeds("
                        + failed.seed() + ", " + failed.seed() + ").trace(System.out::println)\n  preceding "
                        + "events:\n    "
                        + String.join("\n    ", failed.lastSteps()),
                failed.getCause());
        this.seed = failed.seed();
    }

    /** The seed of the run. */
    public long seed() {
        return seed;
    }
}
