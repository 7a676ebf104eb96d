package io.muster.controller.decide.membership;

import io.muster.controller.decide.Command;
import io.muster.controller.decide.Decision;
import io.muster.controller.decide.DecisionContext;
import io.muster.log.v1.BrokerDataRecord;
import io.muster.log.v1.CauseKind;
import io.muster.log.v1.Record;
import io.muster.metadata.image.MetadataImage;
import io.muster.metadata.record.Feature;
import java.util.List;

/**
 * Records the data id of a broker that registered before the log could hold one. True if it was recorded.
 *
 * @param id the broker
 * @param epoch its epoch
 * @param dataId from its registration
 */
public record RecordDataId(int id, long epoch, String dataId) implements Command<Boolean> {
    /** True if the log can hold the data id and lacks it. */
    public boolean isNeeded(MetadataImage image) {
        return !dataId.isEmpty()
                && Feature.DATA_ID.isIn(image.formatLevel())
                && image.broker(id)
                        .filter(broker ->
                                broker.epoch() == epoch && broker.dataId().isEmpty())
                        .isPresent();
    }

    @Override
    public Decision<Boolean> decide(MetadataImage image, DecisionContext context) {
        if (!isNeeded(image)) {
            return Decision.nothing(false);
        }
        Record record = Record.newBuilder()
                .setBrokerData(BrokerDataRecord.newBuilder()
                        .setBrokerId(id)
                        .setBrokerEpoch(epoch)
                        .setDataId(dataId))
                .build();
        return Decision.of(
                CauseKind.BROKER_REGISTERED,
                Decision.actor(id),
                "Broker " + id + " has the data id " + dataId,
                List.of(record));
    }
}
