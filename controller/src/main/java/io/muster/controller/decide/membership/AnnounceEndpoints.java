package io.muster.controller.decide.membership;

import io.muster.controller.decide.Command;
import io.muster.controller.decide.Decision;
import io.muster.controller.decide.DecisionContext;
import io.muster.controller.decide.KnownBrokers;
import io.muster.controller.decide.request.CheckedFields;
import io.muster.error.ErrorCode;
import io.muster.error.MusterException;
import io.muster.log.v1.BrokerEndpointsRecord;
import io.muster.log.v1.CauseKind;
import io.muster.log.v1.Record;
import io.muster.metadata.image.MetadataImage;
import io.muster.metadata.image.broker.Broker;
import io.muster.metadata.image.broker.BrokerLimits;
import java.util.List;
import java.util.Map;

/**
 * The program on a broker says where its clients reach it now. True if that has changed.
 *
 * @param id the broker
 * @param epoch its epoch
 * @param endpoints all addresses of the program, by protocol
 */
public record AnnounceEndpoints(int id, long epoch, Map<String, String> endpoints) implements Command<Boolean> {
    public AnnounceEndpoints {
        endpoints = Map.copyOf(endpoints);
    }

    @Override
    public Decision<Boolean> decide(MetadataImage image, DecisionContext context) {
        Broker broker = KnownBrokers.current(image, id, epoch);
        if (broker.endpoints().equals(endpoints)) {
            return Decision.nothing(false);
        }

        BrokerEndpointsRecord record = BrokerEndpointsRecord.newBuilder()
                .setBrokerId(id)
                .setBrokerEpoch(epoch)
                .putAllEndpoints(endpoints)
                .build();
        CheckedFields.check(record);
        if (record.getSerializedSize() > BrokerLimits.REGISTRATION_BYTES_MAX) {
            throw new MusterException(
                    ErrorCode.INVALID_ARGUMENT,
                    "The endpoints of broker " + id + " take " + record.getSerializedSize() + " bytes and the limit is "
                            + BrokerLimits.REGISTRATION_BYTES_MAX + ".");
        }
        return Decision.of(
                CauseKind.BROKER_REGISTERED,
                Decision.actor(id),
                "The application on broker " + id + " announced new endpoints",
                List.of(Record.newBuilder().setBrokerEndpoints(record).build()));
    }
}
