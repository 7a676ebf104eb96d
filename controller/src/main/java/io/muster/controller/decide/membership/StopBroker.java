package io.muster.controller.decide.membership;

import io.muster.controller.decide.Command;
import io.muster.controller.decide.Decision;
import io.muster.controller.decide.DecisionContext;
import io.muster.controller.decide.KnownBrokers;
import io.muster.controller.decide.Sentences;
import io.muster.controller.decide.handover.Departure;
import io.muster.controller.decide.handover.PartitionTransitions;
import io.muster.controller.decide.handover.ReportReleased;
import io.muster.log.v1.BrokerState;
import io.muster.log.v1.CauseKind;
import io.muster.log.v1.Record;
import io.muster.metadata.image.MetadataImage;
import io.muster.metadata.image.broker.Broker;
import java.util.ArrayList;
import java.util.List;

/**
 * A broker wants to leave: it gets nothing new, and all that it leads is handed over, each partition to a replica that is ready;
 * where there is none, one is made ready first, while the broker still leads. A few hand-overs at a time: its acknowledgements
 * ({@link ReportReleased}) and asking again go on with what is left. True once it leads nothing and releases nothing, as of the
 * image that was decided against.
 *
 * @param id the broker
 * @param epoch its epoch
 */
public record StopBroker(int id, long epoch) implements Command<Boolean> {
    @Override
    public Decision<Boolean> decide(MetadataImage image, DecisionContext context) {
        Broker broker = KnownBrokers.current(image, id, epoch);
        if (broker.isFencing()) {
            return Decision.nothing(false);
        }
        PartitionTransitions transitions = new PartitionTransitions(image, context);
        boolean done = !new Departure(transitions, id).handOver();
        List<Record> records = new ArrayList<>();
        if (broker.isUnfenced()) {
            records.add(StateRecords.of(broker, BrokerState.STOPPING, "Shutdown requested"));
        }
        records.addAll(transitions.records());
        if (records.isEmpty()) {
            return Decision.nothing(done);
        }
        String sentence = Sentences.join("Broker " + id + " is stopping", transitions.summary());
        return new Decision<>(
                        Decision.cause(CauseKind.GRACEFUL_STOP, Decision.actor(id), sentence), records, offset -> done)
                .withRest(transitions.isFull(), this);
    }
}
