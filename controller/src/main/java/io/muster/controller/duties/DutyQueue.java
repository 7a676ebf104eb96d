package io.muster.controller.duties;

import io.muster.controller.decide.Command;
import io.muster.controller.decide.membership.FenceBroker;
import java.util.concurrent.CompletionStage;

/** Where the controller's duties put their commands. On the decision loop's thread. */
public interface DutyQueue {
    /** Goes before everything that others asked for, and is never refused for want of room. */
    <R> CompletionStage<R> submitUrgent(Command<R> command, long nowNs);

    /**
     * As {@link #submitUrgent}, for a broker that has failed. It fails with UNKNOWN_OUTCOME when the outcome of an earlier decision is
     * unknown: the broker may have come back since, and the failure detector looks again.
     */
    CompletionStage<Boolean> submitFencing(FenceBroker command, long nowNs);

    /** Waits like everybody else's. */
    <R> CompletionStage<R> submit(Command<R> command, long nowNs);

    /** True while the remaining pieces of any decision wait for their turn. */
    boolean hasPiecesWaiting();
}
