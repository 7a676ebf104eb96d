package io.muster.agent.core;

import io.muster.agent.core.handover.Leaving;
import io.muster.agent.core.lease.Tenure;
import io.muster.agent.core.port.AgentListener;
import io.muster.agent.core.port.AgentState;
import io.muster.agent.core.session.ControllerLink;
import io.muster.error.MusterException;
import io.muster.logging.SafeLogger;
import io.muster.metadata.image.broker.Broker;
import org.jspecify.annotations.Nullable;
import org.slf4j.event.Level;

/**
 * The agent's {@link AgentState}: what it follows from, and the one place that logs each change and its reason. Not thread-safe.
 */
final class Lifecycle {
    private static final SafeLogger LOG = SafeLogger.of(Lifecycle.class);

    private final int me;
    private final AgentListener listener;
    private AgentState state = AgentState.JOINING;
    private String because = "started";
    private @Nullable MusterException failure;

    Lifecycle(int me, AgentListener listener) {
        this.me = me;
        this.listener = listener;
    }

    /**
     * Enters the state that follows from what is true now. A final state is kept.
     *
     * @param self this broker in the image; null if the image does not show its newest registration yet
     * @param outliving open ownerships that need no lease
     * @param hasLeft nothing is left to wait for if the broker is leaving
     */
    void update(
            ControllerLink controller,
            @Nullable Broker self,
            Tenure tenure,
            int outliving,
            Leaving leaving,
            boolean hasLeft) {
        if (state.isFinal()) {
            return;
        }
        long epoch = controller.brokerEpoch();
        if (leaving.isLeaving()) {
            enter(hasLeft ? AgentState.STOPPED : AgentState.RELEASING, "the broker is exiting", epoch);
        } else if (leaving.isAsked()) {
            enter(AgentState.STOPPING, "a stop was requested", epoch);
        } else if (epoch < 0) {
            AgentState seeking = controller.isRegistering() ? AgentState.REGISTERING : AgentState.JOINING;
            enter(seeking, controller.lastProblem(), epoch);
        } else if (self == null) {
            enter(AgentState.FENCED, "the feed has not reached the registration at offset " + epoch, epoch);
        } else if (self.isFenced()) {
            enter(AgentState.FENCED, self.reason(), epoch);
        } else if (tenure.holds()) {
            enter(AgentState.ACTIVE, self.reason(), epoch);
        } else if (outliving > 0) {
            enter(
                    AgentState.NO_QUORUM,
                    "no lease renewal arrived in time; it still serves partitions that need no quorum",
                    epoch);
        } else if (state == AgentState.ACTIVE || state == AgentState.NO_QUORUM) {
            enter(AgentState.LAPSED, "no lease renewal arrived in time", epoch);
        } else if (state != AgentState.LAPSED) {
            enter(AgentState.FENCED, "waiting for its first lease", epoch);
        }
    }

    /** The controller refused this broker, and trying again cannot help. */
    void fail(MusterException reason, long brokerEpoch) {
        failure = reason;
        enter(AgentState.FAILED, String.valueOf(reason.getMessage()), brokerEpoch);
    }

    private void enter(AgentState to, String reason, long brokerEpoch) {
        because = reason;
        if (to == state) {
            return;
        }
        AgentState from = state;
        state = to;
        // While it asks one voter after the other for the controller, these two alternate.
        boolean seeking = isSeeking(from) && isSeeking(to);
        // The new session is logged instead.
        boolean registered = from == AgentState.REGISTERING && to == AgentState.FENCED;
        LOG.log(
                seeking || registered ? Level.DEBUG : Level.INFO,
                "Broker {}{}: {} -> {}: {}",
                me,
                brokerEpoch < 0 ? "" : " epoch " + brokerEpoch,
                from,
                to,
                reason);
        listener.stateChanged(from, to, reason);
    }

    private static boolean isSeeking(AgentState state) {
        return state == AgentState.JOINING || state == AgentState.REGISTERING;
    }

    AgentState state() {
        return state;
    }

    /** Why it is in this state, as a clause for people. */
    String because() {
        return because;
    }

    /** Why it is {@link AgentState#FAILED}; null in every other state. */
    @Nullable
    MusterException failure() {
        return failure;
    }
}
