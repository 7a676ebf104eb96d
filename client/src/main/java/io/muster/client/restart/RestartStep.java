package io.muster.client.restart;

/** The steps of a rolling restart for each batch, in order. */
public enum RestartStep {
    /** Waiting until the brokers can be stopped safely. */
    WAIT_TO_STOP,
    /** Moving leaderships to other brokers. */
    HAND_OVER,
    /** Restarting the brokers, one at a time. */
    RESTART,
    /** Waiting until the new processes are unfenced and all their replicas are ready. */
    WAIT_FOR_RETURN,
    /** Moving leaderships back, and waiting for the rollout gates. */
    TAKE_BACK,
    /** The brokers are done. */
    DONE
}
