package io.muster.it.matrix;

import io.muster.agent.Workload;
import io.muster.client.ResourceSpec;

/** It only notes its leaderships, and never calls a guard. */
final class IdleOwner extends Application {
    IdleOwner() {
        super("idle-owner", ResourceSpec.of(12, 1));
    }

    @Override
    Workload startOn(Node node) {
        return workload(ownership -> {
            ledger.led(ownership);
            return () -> {};
        });
    }

    @Override
    boolean hasWrittenMoreThan(long writes) {
        return true;
    }
}
