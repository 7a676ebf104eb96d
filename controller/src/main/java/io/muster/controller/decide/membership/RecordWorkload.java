package io.muster.controller.decide.membership;

import io.muster.controller.decide.Command;
import io.muster.controller.decide.Decision;
import io.muster.controller.decide.DecisionContext;
import io.muster.log.v1.BrokerWorkload;
import io.muster.log.v1.BrokerWorkloadRecord;
import io.muster.log.v1.CauseKind;
import io.muster.log.v1.Record;
import io.muster.metadata.image.MetadataImage;
import io.muster.metadata.record.Feature;
import java.util.List;

/**
 * Records the workload of a broker that registered before the log could hold one. True if it was recorded.
 *
 * @param workload from its registration
 */
public record RecordWorkload(int id, long epoch, BrokerWorkload workload) implements Command<Boolean> {
    /** True if the log can hold the workload and lacks it. */
    public boolean isNeeded(MetadataImage image) {
        return Feature.HANDLED_RESOURCES.isIn(image.formatLevel())
                && image.broker(id)
                        .filter(broker ->
                                broker.epoch() == epoch && !broker.workload().isKnown())
                        .isPresent();
    }

    @Override
    public Decision<Boolean> decide(MetadataImage image, DecisionContext context) {
        if (!isNeeded(image)) {
            return Decision.nothing(false);
        }
        Record record = Record.newBuilder()
                .setBrokerWorkload(BrokerWorkloadRecord.newBuilder()
                        .setBrokerId(id)
                        .setBrokerEpoch(epoch)
                        .setWorkload(workload))
                .build();
        String sentence = "Broker " + id + (workload.getNone() ? " runs no application" : " runs an application");
        return Decision.of(CauseKind.BROKER_REGISTERED, Decision.actor(id), sentence, List.of(record));
    }
}
