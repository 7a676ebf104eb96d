package io.muster.node.config;

import io.muster.config.BrokerKeys;
import io.muster.metadata.image.broker.BrokerLimits;
import io.muster.rpc.v1.Registration;
import java.util.Map;

/** Checks that the controller would take the registration of a broker that is configured so. */
final class RegistrationChecks {
    /** What a registration holds besides what is configured: ids, an incarnation, levels. */
    private static final int OTHER_BYTES = 512;

    private final ConfigDraft draft;

    RegistrationChecks(ConfigDraft draft) {
        this.draft = draft;
    }

    void run() {
        Map<String, String> tags = draft.find(BrokerKeys.TAGS).orElse(Map.of());
        Map<String, String> endpoints = draft.find(BrokerKeys.ENDPOINTS).orElse(Map.of());
        int bytes = OTHER_BYTES
                + BrokerLimits.registrationBytes(Registration.newBuilder()
                        .putAllTags(tags)
                        .putAllEndpoints(endpoints)
                        .setRack(draft.find(BrokerKeys.RACK).orElse(""))
                        .setApplicationVersion(draft.find(BrokerKeys.VERSION).orElse(""))
                        .build());
        if (bytes > BrokerLimits.REGISTRATION_BYTES_MAX) {
            draft.problem(
                    draft.isSet(BrokerKeys.ENDPOINTS) ? BrokerKeys.ENDPOINTS : BrokerKeys.TAGS,
                    "with rack and tags the registration of this broker takes " + bytes + " bytes and the limit is "
                            + BrokerLimits.REGISTRATION_BYTES_MAX + "; shorten its tags and endpoints");
        }
    }
}
