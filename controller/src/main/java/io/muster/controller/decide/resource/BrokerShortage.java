package io.muster.controller.decide.resource;

/** The cause of a refusal that more brokers would resolve: the request is valid, but too few brokers are eligible for its replicas. */
public final class BrokerShortage extends Exception {
    private static final long serialVersionUID = 1;

    BrokerShortage() {
        super("too few eligible brokers", null, false, false);
    }
}
