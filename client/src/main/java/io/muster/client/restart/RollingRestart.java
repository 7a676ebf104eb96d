package io.muster.client.restart;

import io.muster.client.MusterAdmin;
import io.muster.client.restart.RestartReport.End;
import io.muster.error.ErrorCode;
import io.muster.error.MusterException;
import io.muster.rpc.v1.BrokerInfo;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;

/**
 * Restarts the brokers of a cluster batch by batch while the cluster stays available.
 *
 * <pre>{@code
 * RestartPlan plan = RestartPlan.of(brokers, quorum, RestartScope.ALL);
 * RestartReport report = new RollingRestart(admin, (broker, limit) -> restartHost(broker), listener, Duration.ofMinutes(5)).run(plan);
 * }</pre>
 *
 * <p>For each batch it waits until the brokers can be stopped safely, lets them hand over their leaderships, restarts them, and waits until
 * their new processes have all replicas ready. Then their leaderships return, and the next batch follows when their rollout gates are open. The brokers are in maintenance during
 * these steps, so no replica is replaced.
 *
 * <p>It stops at the first broker that does not come back. Maintenance is then closed if all brokers of the batch are serving, and otherwise
 * left to expire. It tolerates elections: calls are retried until the timeout.
 *
 * <p>Thread-safe, but run only one restart per cluster at a time.
 */
public final class RollingRestart {
    private final MusterAdmin admin;
    private final BrokerRestarter restarter;
    private final RestartListener listener;
    private final Duration timeout;

    /**
     * @param admin the admin client; not closed by this class
     * @param restarter restarts one broker
     * @param listener receives progress updates
     * @param timeout how long a batch may take until it can be stopped, and then again until it is back; at most 15 days. The 10 s of
     *     the rollout gate do not count
     */
    public RollingRestart(MusterAdmin admin, BrokerRestarter restarter, RestartListener listener, Duration timeout) {
        this.admin = admin;
        this.restarter = restarter;
        this.listener = listener;
        this.timeout = timeout;
    }

    /**
     * Executes a plan. Blocks until it completes or is aborted. If the thread is interrupted, it stops, cleans up where possible, and reports
     * {@link End#INTERRUPTED}; the thread's interrupt status is then cleared.
     *
     * @throws MusterException FAILED_PRECONDITION if the plan has {@linkplain RestartPlan#problems problems}; nothing was done
     */
    public RestartReport run(RestartPlan plan) {
        if (!plan.problems().isEmpty()) {
            throw new MusterException(ErrorCode.FAILED_PRECONDITION, String.join(" ", plan.problems()));
        }
        List<Integer> restarted = new ArrayList<>();
        for (List<BrokerInfo> brokers : plan.batches()) {
            BatchRestart batch = new BatchRestart(new PatientCalls(admin), restarter, listener, timeout, brokers);
            try {
                batch.run();
            } catch (InterruptedException e) {
                return batch.tidyUp(End.INTERRUPTED, "Interrupted.", restarted);
            } catch (MusterException e) {
                return batch.tidyUp(batch.endIfFailed(), String.valueOf(e.getMessage()), restarted);
            }
            brokers.forEach(broker -> restarted.add(broker.getId()));
        }
        return new RestartReport(End.DONE, "", restarted, List.of(), Optional.empty());
    }
}
