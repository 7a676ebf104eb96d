package io.muster.controller.session;

import io.muster.rpc.v1.Registered;

/** The flags that a broker of 0.5.0 reads. Without them it would reject every save of a checkpoint. This version reads none. */
final class CapabilityFlags {
    private CapabilityFlags() {}

    static Registered.Builder registered() {
        return Registered.newBuilder()
                .setReadsCopyReports(true)
                .setRecordsLostReplicas(true)
                .setRetriesFailedLeads(true)
                .setAcceptsHandOverOffers(true)
                .setJudgesRollouts(true)
                .setStoresCheckpoints(true);
    }
}
