package io.muster.agent.core.session;

import io.muster.rpc.v1.BrokerVitals;
import io.muster.rpc.v1.Register;

/** The flags that a controller of 0.5.0 reads. Without them it would revoke partitions without asking. This version reads none. */
public final class CapabilityFlags {
    private CapabilityFlags() {}

    static Register.Builder register() {
        return Register.newBuilder()
                .setEnforcesReleaseTimeout(true)
                .setReportsStatus(true)
                .setAgreesToHandOvers(true);
    }

    /** Sets the flag that belongs to the vitals. */
    public static BrokerVitals.Builder addTo(BrokerVitals.Builder vitals) {
        return vitals.setHonorsCodeTags(true);
    }
}
