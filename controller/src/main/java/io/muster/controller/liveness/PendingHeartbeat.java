package io.muster.controller.liveness;

import io.muster.controller.confirm.ConfirmationQueue;

/** A heartbeat that waits for its confirmation. */
record PendingHeartbeat(BrokerTrack track, RenewalSink sink, long sequence, long arrivalNs)
        implements ConfirmationQueue.Arrival {}
