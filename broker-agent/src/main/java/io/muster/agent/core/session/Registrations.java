package io.muster.agent.core.session;

import io.muster.agent.core.base.AgentSettings;
import io.muster.logging.SafeLogger;
import io.muster.metadata.image.broker.BrokerLimits;
import io.muster.metadata.image.broker.HandledResources;
import io.muster.rpc.v1.Registration;
import io.muster.text.OneLine;
import java.util.Map;

/** Builds the registration that begins each session. A broker whose registration is refused fails. Stateless. */
public final class Registrations {
    private static final SafeLogger LOG = SafeLogger.of(Registrations.class);

    private Registrations() {}

    /** @throws IllegalArgumentException if the controller would refuse a registration with these endpoints */
    public static void checkEndpoints(AgentSettings settings, Map<String, String> endpoints) {
        endpoints.forEach((name, address) -> OneLine.firstControl(name + address)
                .ifPresent(control -> {
                    throw new IllegalArgumentException("The endpoint '" + OneLine.of(name, 100)
                            + "' contains the control character " + OneLine.escape(control) + "; remove it.");
                }));
        int bytes = build(settings, endpoints, HandledResources.ALL).getSerializedSize();
        if (bytes > BrokerLimits.REGISTRATION_BYTES_MAX) {
            throw new IllegalArgumentException("With these endpoints, the registration of broker " + settings.nodeId()
                    + " takes " + bytes + " bytes and the limit is " + BrokerLimits.REGISTRATION_BYTES_MAX
                    + "; announce fewer or shorter ones.");
        }
    }

    /** Leaves out the names of the handled resources if the controller would refuse them. */
    static Registration of(AgentSettings settings, Map<String, String> endpoints) {
        Registration registration = build(settings, endpoints, settings.workload());
        boolean fits = registration.getSerializedSize() <= BrokerLimits.REGISTRATION_BYTES_MAX
                && settings.workload().names().stream().allMatch(OneLine::is);
        if (fits || settings.workload().names().isEmpty()) {
            return registration;
        }
        LOG.warn(
                "Broker {} may be given any resource: the names of those that it handles exceed the {} bytes of a registration, or"
                        + " have control characters. Use required tags instead.",
                settings.nodeId(),
                BrokerLimits.REGISTRATION_BYTES_MAX);
        return build(settings, endpoints, HandledResources.ALL);
    }

    private static Registration build(
            AgentSettings settings, Map<String, String> endpoints, HandledResources workload) {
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
                .putAllTags(settings.tags())
                .setCapacity(settings.capacity())
                .setReplicaLimit(settings.replicaLimit())
                .setMinFormatLevel(settings.minFormatLevel())
                .setMaxFormatLevel(settings.maxFormatLevel())
                .setVersion(settings.version())
                .putAllEndpoints(endpoints)
                .setWorkload(workload.toRecord())
                .build();
    }
}
