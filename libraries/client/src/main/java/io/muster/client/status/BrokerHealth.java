package io.muster.client.status;

import io.muster.log.v1.BrokerState;
import io.muster.rpc.v1.BrokerInfo;

/** Reads a broker's observed status. A controller of an earlier release sends none; the state in the log then applies. Stateless. */
public final class BrokerHealth {
    private BrokerHealth() {}

    public static boolean isUp(BrokerInfo broker) {
        return broker.hasObserved() ? broker.getObserved().getUp() : broker.getState() == BrokerState.UNFENCED;
    }

    /** For example "FENCED" or "UNFENCED, silent". It is "UNFENCED" only if the broker is up. */
    public static String state(BrokerInfo broker) {
        if (broker.getObserved().getSilent()) {
            return broker.getState() + ", silent";
        }
        if (broker.getObserved().getDeparted()) {
            return broker.getState() + ", departed";
        }
        return broker.getState()
                + (broker.getState() == BrokerState.UNFENCED && !isUp(broker) ? ", no heartbeat yet" : "");
    }
}
