package io.muster.client.status;

import io.muster.rpc.v1.BrokerInfo;
import io.muster.rpc.v1.BrokerVitals;
import io.muster.rpc.v1.RolloutStatus;
import io.muster.rpc.v1.RolloutStatus.State;
import io.muster.text.OneLine;
import java.time.Duration;
import java.util.Optional;

/** Reads the rollout gates that brokers report. Stateless. */
public final class RolloutGates {
    /** How long a leadership must run without a failure, and how long a process waits for its first one. */
    public static final Duration WINDOW = Duration.ofSeconds(10);

    /** A broker lists no more failed partitions of one resource. So many stand for all of them. */
    public static final int FAILURES_PER_RESOURCE_MAX = 32;

    private static final int PROBLEM_CHARS_MAX = 1_500;

    private RolloutGates() {}

    /** Empty for a broker that is not up or runs a release without the gate. */
    public static Optional<RolloutStatus> of(BrokerInfo broker) {
        BrokerVitals vitals = broker.getObserved().getVitals();
        return BrokerHealth.isUp(broker) && vitals.hasRollout() ? Optional.of(vitals.getRollout()) : Optional.empty();
    }

    public static boolean isOpen(RolloutStatus gate) {
        return gate.getState() == State.PROVISIONAL || gate.getState() == State.PASSED;
    }

    public static boolean hasFailed(RolloutStatus gate) {
        return gate.getState() == State.FAILED || gate.getState() == State.FAILED_AGAIN;
    }

    /** A clause about the closed gate of {@code subject}, such as "broker 3". */
    public static String describe(String subject, RolloutStatus gate) {
        return subject + " has not passed the rollout gate: " + OneLine.of(gate.getProblem(), PROBLEM_CHARS_MAX);
    }
}
