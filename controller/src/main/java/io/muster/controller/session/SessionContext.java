package io.muster.controller.session;

import io.muster.controller.liveness.SessionRegistry;
import io.muster.controller.observed.ObservedStatus;
import io.muster.controller.submit.Submitter;
import java.util.function.Supplier;

/**
 * What every session of this voter needs.
 *
 * @param inForce the settings as of now
 */
public record SessionContext(
        Supplier<SessionSettings> inForce,
        String clusterId,
        SessionRegistry registry,
        Submitter submitter,
        ControllerStatus controller,
        ReportBudget reportBudget,
        CheckpointQueue checkpoints,

        Supplier<ObservedStatus> observed,
        ReportedPositions positions,
        ReportedCopies copies,
        SessionRelays relays) {
    SessionSettings settings() {
        return inForce.get();
    }
}
