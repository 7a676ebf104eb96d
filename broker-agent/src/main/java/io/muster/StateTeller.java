package io.muster;

import io.muster.agent.core.port.AgentListener;
import io.muster.agent.core.port.AgentState;
import io.muster.logging.SafeLogger;
import io.muster.task.Threads;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.ThreadPoolExecutor;

/** Tells a program of the states of its member, on a thread of its own: the agent must not wait for it. */
final class StateTeller implements AgentListener {
    private static final SafeLogger LOG = SafeLogger.of(StateTeller.class);

    private final MemberListener listener;
    private final ExecutorService thread = Threads.serial("muster-state", new ThreadPoolExecutor.DiscardPolicy());

    StateTeller(MemberListener listener) {
        this.listener = listener;
    }

    @Override
    public void stateChanged(AgentState from, AgentState to, String because) {
        MemberState before = MemberState.of(from);
        MemberState now = MemberState.of(to);
        if (before != now) {
            thread.execute(() -> tell(before, now, because));
        }
        if (to.isFinal()) {
            thread.shutdown();
        }
    }

    private void tell(MemberState before, MemberState now, String because) {
        try {
            listener.changed(before, now, because);
        } catch (RuntimeException | Error e) { // the program's own fault must not end the teller
            LOG.warn("The member state listener failed on {}", now, e);
        }
    }
}
