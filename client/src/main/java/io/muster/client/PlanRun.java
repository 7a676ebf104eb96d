package io.muster.client;

import io.muster.client.locate.ControllerCall;
import io.muster.client.locate.KnownCluster;
import io.muster.error.ErrorCode;
import io.muster.error.MusterException;
import io.muster.rpc.v1.AppliedPlan;
import io.muster.rpc.v1.ChangeOptions;
import io.muster.rpc.v1.DescribeQuorumRequest;
import io.muster.rpc.v1.ForecastReply;
import io.muster.rpc.v1.ForecastRequest;
import java.time.Duration;
import java.util.Optional;

/**
 * Applies a plan if its predicted result is unchanged. The controller repeats the forecast, and the change is conditional on the offset of
 * that forecast. Blocking; single use; not thread-safe.
 */
final class PlanRun {
    /** Unrelated changes can advance the log between forecast and change, so both are retried. */
    private static final int TRIES = 10;
    /** No log is ever at this offset, so a request that expects it changes nothing. */
    private static final long NEVER = -1;

    private final Plan plan;
    private final KnownCluster cluster;
    private final long deadlineNanos;

    /**
     * @param timeout the total for all calls
     * @throws MusterException INVALID_ARGUMENT if the forecast is not a plan
     */
    PlanRun(ForecastReply plan, KnownCluster cluster, Duration timeout) {
        this.plan = new Plan(plan);
        this.cluster = cluster;
        this.deadlineNanos = System.nanoTime() + timeout.toNanos();
    }

    /**
     * Returns the current forecast, which matches the plan.
     *
     * @throws MusterException FAILED_PRECONDITION if it differs, or the error that the change itself would get
     */
    ForecastReply check() {
        checkCluster();
        return checkNow();
    }

    /** Runs first: any other error from the wrong cluster would be misleading. */
    private void checkCluster() {
        plan.checkCluster(call().ask(stub -> stub.describeQuorum(DescribeQuorumRequest.getDefaultInstance()))
                .getClusterId());
    }

    private ForecastReply checkNow() {
        ForecastRequest request = ForecastRequest.newBuilder()
                .addSuppositions(plan.change())
                .setStrict(true)
                .build();
        ForecastReply now = call().ask(stub -> stub.forecast(request));
        plan.check(now);
        return now;
    }

    /** Applies the change. Fails like {@link #check} if the plan is stale. */
    AppliedPlan apply(ChangeOptions options) {
        checkCluster();
        Optional<AppliedPlan> earlier = options.getRequestId().isEmpty() ? Optional.empty() : earlier(options);
        return earlier.isPresent() ? earlier.get() : applyNow(options);
    }

    /** The original reply, if this is a retry. The first attempt's change would make the plan look stale. */
    private Optional<AppliedPlan> earlier(ChangeOptions options) {
        try {
            return Optional.of(make(options, NEVER));
        } catch (MusterException e) {
            if (e.code() != ErrorCode.FAILED_PRECONDITION) {
                throw e;
            }
            return Optional.empty();
        }
    }

    private AppliedPlan applyNow(ChangeOptions options) {
        boolean isFree = options.getExpectedOffset() == 0;
        ForecastReply now = checkNow();
        for (int tries = 1; ; tries++) {
            long expected = isFree ? now.getOffset() : options.getExpectedOffset();
            try {
                return make(options, expected);
            } catch (MusterException e) {
                if (e.code() != ErrorCode.FAILED_PRECONDITION || !isFree || tries == TRIES) {
                    throw e;
                }
                now = checkNow();
                if (now.getOffset() == expected) {
                    throw e; // nothing has happened, so it was refused for another reason
                }
            }
        }
    }

    private AppliedPlan make(ChangeOptions options, long expectedOffset) {
        return call().change(
                        options.toBuilder().setExpectedOffset(expectedOffset).build(),
                        (stub, sent) -> PlannedChange.make(plan.change(), stub, sent));
    }

    private ControllerCall call() {
        return new ControllerCall(cluster, Duration.ofNanos(Math.max(0, deadlineNanos - System.nanoTime())));
    }
}
