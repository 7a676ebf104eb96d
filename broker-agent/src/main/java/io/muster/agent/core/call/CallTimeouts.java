package io.muster.agent.core.call;

import io.muster.agent.core.base.AgentSettings;
import io.muster.agent.core.port.CallbackKind;
import io.muster.agent.core.replica.AwaitedCall;
import io.muster.agent.core.replica.LocalReplica;
import io.muster.config.BrokerKeys;
import io.muster.metadata.image.resource.Resource;
import java.util.HashMap;
import java.util.Map;

/** The timeouts of the calls that a new leader waits for. Not thread-safe. */
final class CallTimeouts {
    /**
     * The timeout of one call.
     *
     * @param isOfPrepare false for the timeout of {@code lead}, which also applies to the other calls before it
     * @param declaredMs by the resource, or else by this node
     */
    record Timeout(long resourceId, boolean isOfPrepare, long declaredMs) {
        /** What to change, for the log. */
        String setting() {
            return isOfPrepare
                    ? BrokerKeys.PREPARE_TIMEOUT_MS.name() + " or the resource's --prepare-timeout"
                    : BrokerKeys.LEAD_TIMEOUT_MS.name() + " or the resource's --lead-timeout";
        }
    }

    private final long leadMs;
    private final long prepareMs;
    /** The timeouts after which a call has succeeded. A new declaration is another key. */
    private final Map<Timeout, Long> doubledMs = new HashMap<>();

    CallTimeouts(AgentSettings settings) {
        this.leadMs = settings.leadTimeoutMs();
        this.prepareMs = settings.prepareTimeoutMs();
    }

    Timeout of(LocalReplica replica, AwaitedCall call) {
        Resource resource = replica.target().resource();
        long resourceId = replica.partition().resourceId();
        return call.kind() == CallbackKind.PREPARE
                ? new Timeout(resourceId, true, resource == null ? prepareMs : resource.prepareTimeoutMs(prepareMs))
                : new Timeout(resourceId, false, resource == null ? leadMs : resource.leadTimeoutMs(leadMs));
    }

    long inForceMs(Timeout timeout) {
        return doubledMs.isEmpty() ? timeout.declaredMs() : doubledMs.getOrDefault(timeout, timeout.declaredMs());
    }

    /** A call has succeeded after it had missed {@code missedMs}. Returns true if that has doubled the timeout. */
    boolean succeededLate(Timeout timeout, long missedMs) {
        boolean isFirst = inForceMs(timeout) == missedMs;
        if (isFirst) {
            doubledMs.put(timeout, 2 * missedMs);
        }
        return isFirst;
    }
}
