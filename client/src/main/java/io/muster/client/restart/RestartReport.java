package io.muster.client.restart;

import io.muster.rpc.v1.OperationInfo;
import java.util.List;
import java.util.Optional;

/**
 * The result of a rolling restart. Immutable.
 *
 * @param end the outcome
 * @param reason why it stopped early, one sentence; empty if all brokers were restarted
 * @param restarted node ids of the brokers that no longer need a restart: their process is new, or it has exited and only needs to be started.
 *     Skip them to resume: {@link RestartScope#skipped}
 * @param missing the restarted brokers that are not serving
 * @param maintenance the operation that keeps the replicas of missing brokers from being replaced, until it expires; empty if no operation was
 *     left open
 */
public record RestartReport(
        End end, String reason, List<Integer> restarted, List<Integer> missing, Optional<OperationInfo> maintenance) {
    /** The outcome of a rolling restart. */
    public enum End {
        /** All brokers were restarted. */
        DONE,
        /** A batch did not become safe to stop within the timeout, and was left running. */
        NOT_STOPPED,
        /** The {@link BrokerRestarter} failed. */
        NOT_RESTARTED,
        /** A broker did not return within the timeout. */
        NOT_BACK,
        /** The thread was interrupted. */
        INTERRUPTED
    }

    public RestartReport {
        restarted = List.copyOf(restarted);
        missing = List.copyOf(missing);
    }
}
