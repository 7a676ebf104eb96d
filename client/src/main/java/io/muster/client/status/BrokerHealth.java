package io.muster.client.status;

import io.muster.log.v1.BrokerState;
import io.muster.rpc.v1.BrokerInfo;
import io.muster.rpc.v1.NeverServed;
import io.muster.text.OneLine;
import java.util.Comparator;
import java.util.Optional;

/** Reads a broker's observed status.  Stateless. */
public final class BrokerHealth {
    private BrokerHealth() {}

    public static boolean isUp(BrokerInfo broker) {
        return broker.getObserved().getUp();
    }

    /** A resource that the running broker has never served, although another one has since it failed. That stops a deploy. */
    public static Optional<NeverServed> servedOnlyElsewhere(BrokerInfo broker) {
        return broker.getObserved().getVitals().getNeverServedList().stream()
                .filter(resource -> isUp(broker) && isServedElsewhere(resource))
                .max(Comparator.comparing(NeverServed::getStage));
    }

    /** True if another broker has served the resource since this one failed to. */
    public static boolean isServedElsewhere(NeverServed resource) {
        return resource.getStage() != NeverServed.Stage.FAILED;
    }

    /** A clause about {@code subject}, such as "broker 3". */
    public static String describe(String subject, NeverServed resource) {
        return subject + " has not served " + OneLine.of(resource.getResource()) + " since it started"
                + (isServedElsewhere(resource) ? ", although another broker has" : "")
                + " (" + OneLine.of(resource.getReason()) + ")";
    }

    /** For example "FENCED" or "UNFENCED, silent". It is "UNFENCED" only if the broker is up. */
    public static String state(BrokerInfo broker) {
        if (broker.getStopped()) {
            return broker.getObserved().getDeparted() ? "STOPPED, departed" : "STOPPED";
        }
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
