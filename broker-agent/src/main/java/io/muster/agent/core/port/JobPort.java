package io.muster.agent.core.port;

import io.muster.agent.Ownership;
import io.muster.metadata.image.MetadataImage;
import java.util.Optional;
import java.util.function.Consumer;

/** All that a periodic job needs of the agent beyond its {@link Ownership}. Thread-safe. */
public interface JobPort {
    /** Of an ownership that no agent has granted, as in a unit test. */
    JobPort DETACHED = new JobPort() {};

    /** One run, from just before its guard until it is closed. */
    interface Run extends AutoCloseable {
        /** Calls the job. This thread, and the threads that it starts, belong to the run. */
        default void call(Job job) throws Exception {
            job.run();
        }

        /** True if the ownership has refused an action, or has told the run that it is invalid, and has admitted no later step of the run. */
        default boolean isDenied() {
            return false;
        }

        @Override
        void close();
    }

    /** The code of a run. */
    interface Job {
        void run() throws Exception;
    }

    /** The port of an ownership, or of the one that it wraps. */
    static JobPort of(Ownership ownership) {
        return OwnershipJobs.find(ownership);
    }

    /** Waits if the owner has just agreed to a hand-over, and returns false if the ownership is revoked. */
    default boolean admitsRun() {
        return true;
    }

    /**
     * Registers a run before its guard begins, so that the agent cannot miss it.
     *
     * @param interrupt gets the reason as a clause, on the agent's thread; must not block
     */
    default Run addRun(Consumer<String> interrupt) {
        return () -> {};
    }

    /** Shows the job to operators and to the rollout gate. The first call belongs into {@code lead}: a served partition without it has no job. */
    default void report(JobUpdate job) {}

    /** Present in a simulation. */
    default Optional<WorkerThreads> simulatedThreads() {
        return Optional.empty();
    }

    /** The broker's newest image. */
    default Optional<MetadataImage> image() {
        return Optional.empty();
    }
}
