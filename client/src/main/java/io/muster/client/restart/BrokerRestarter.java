package io.muster.client.restart;

import io.muster.rpc.v1.BrokerInfo;
import java.time.Duration;

/** Restarts the process of one broker: the deployment-specific part of a rolling restart. */
@FunctionalInterface
public interface BrokerRestarter {
    /**
     * Stops the broker's process and starts it again. May return before the new process is ready; the rolling restart waits for that.
     *
     * @param broker the broker's metadata
     * @param limit the timeout; throw an exception if it is exceeded
     * @throws InterruptedException if the thread was interrupted
     * @throws Exception if the broker could not be restarted, with a message for an operator. This aborts the rolling restart
     */
    void restart(BrokerInfo broker, Duration limit) throws Exception;
}
