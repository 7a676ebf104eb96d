package io.muster.controller.session;

import io.muster.controller.liveness.SessionRegistry;
import io.muster.controller.observed.ObservedStatus;
import io.muster.controller.submit.Submitter;
import io.muster.metadata.image.MetadataImage;
import io.muster.metadata.image.broker.Broker;
import java.util.function.Supplier;
import java.util.function.ToLongFunction;

/**
 * What every session of this voter needs.
 *
 * @param inForce the settings as of now
 * @param dataStamps the newest stamp of its data directory that a broker's registered process has reported to this voter; 0 if none
 */
public record SessionContext(
        Supplier<SessionSettings> inForce,
        String clusterId,
        SessionRegistry registry,
        Submitter submitter,
        ControllerStatus controller,
        ReportBudget reportBudget,
        CheckpointQueue checkpoints,

        Supplier<ObservedStatus> observedInTerm,
        ReportedPositions positions,
        ReportedCopies copies,
        ToLongFunction<Broker> dataStamps,
        SessionRelays relays) {
    SessionSettings settings() {
        return inForce.get();
    }

    MetadataImage image() {
        return controller.image();
    }

    ObservedStatus observed() {
        return observedInTerm.get();
    }
}
