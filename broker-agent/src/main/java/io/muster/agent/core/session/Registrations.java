package io.muster.agent.core.session;

import io.muster.agent.core.base.AgentSettings;
import io.muster.metadata.image.broker.BrokerLimits;
import io.muster.metadata.image.resource.Reserved;
import io.muster.metadata.record.PeerVersion;
import io.muster.rpc.v1.Registration;
import io.muster.text.OneLine;
import java.util.Map;

/** Builds the registration that begins each session. A broker whose registration is refused fails. Stateless. */
public final class Registrations {
    private Registrations() {}

    /** @throws IllegalArgumentException if the controller would refuse a registration with these endpoints */
    public static void checkEndpoints(AgentSettings settings, Map<String, String> endpoints) {
        endpoints.forEach((name, address) -> OneLine.firstControl(name + address)
                .ifPresent(control -> {
                    throw new IllegalArgumentException("The endpoint '" + OneLine.of(name, 100)
                            + "' contains the control character " + OneLine.escape(control) + "; remove it.");
                }));
        int bytes = BrokerLimits.registrationBytes(of(settings, endpoints));
        if (bytes > BrokerLimits.REGISTRATION_BYTES_MAX) {
            throw new IllegalArgumentException("With these endpoints, the registration of broker " + settings.nodeId()
                    + " takes " + bytes + " bytes and the limit is " + BrokerLimits.REGISTRATION_BYTES_MAX
                    + "; announce fewer or shorter ones.");
        }
    }

    static Registration of(AgentSettings settings, Map<String, String> endpoints) {
        Registration.Builder registration = Registration.newBuilder();
        settings.data().stamp().value().ifPresent(registration::setDataStamp);
        return registration
                .setBrokerId(settings.nodeId())
                .setIncarnation(settings.incarnation())
                .setDirectoryId(settings.directoryId())
                .setDataId(settings.data().id())
                .setStartNumber(settings.startNumber())
                .setHost(settings.host())
                .setPort(settings.port())
                .setRack(settings.rack())
                .setApplicationVersion(settings.applicationVersion())
                .putAllTags(settings.lacksStoredList() ? Reserved.withoutStoredList(settings.tags()) : settings.tags())
                .setCapacity(settings.capacity())
                .setReplicaLimit(settings.replicaLimit())
                .setMinFormatLevel(settings.minFormatLevel())
                .setMaxFormatLevel(settings.maxFormatLevel())
                .setVersion(settings.version())
                .setProtocol(PeerVersion.PROTOCOL)
                .putAllEndpoints(endpoints)
                .setWorkload(settings.workload().toRecord())
                .build();
    }
}
