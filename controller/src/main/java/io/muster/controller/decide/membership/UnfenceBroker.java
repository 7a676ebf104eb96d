package io.muster.controller.decide.membership;

import io.muster.controller.decide.Command;
import io.muster.controller.decide.Decision;
import io.muster.controller.decide.DecisionContext;
import io.muster.controller.decide.KnownBrokers;
import io.muster.controller.decide.Sentences;
import io.muster.controller.decide.handover.PartitionTransitions;
import io.muster.log.v1.BrokerState;
import io.muster.log.v1.CauseKind;
import io.muster.log.v1.Record;
import io.muster.metadata.image.MetadataImage;
import io.muster.metadata.image.broker.Broker;
import java.util.ArrayList;
import java.util.List;

/**
 * Lets a broker own work: it is caught up and its application is ready. Partitions that nobody leads and that can be led now are
 * granted in the same batch, or, if they are more than a batch may change, in the next ones. True if it is unfenced now; false if it is stopping, held by an operator, or has to wait because it
 * was lost again and again while others could do its work.
 *
 * @param id the broker
 * @param epoch its epoch
 * @param reason why now, a clause for the log
 * @param isRest an earlier piece has unfenced it, so a fence since then must stay
 */
public record UnfenceBroker(int id, long epoch, String reason, boolean isRest) implements Command<Boolean> {
    public UnfenceBroker(int id, long epoch, String reason) {
        this(id, epoch, reason, false);
    }

    @Override
    public Decision<Boolean> decide(MetadataImage image, DecisionContext context) {
        Broker broker = KnownBrokers.current(image, id, epoch);
        // A broker that flaps is better than none.
        boolean held = broker.isFencedByOperator()
                || (broker.losses().isWaiting(context.clockMs())
                        && image.brokerStream().anyMatch(Broker::isUnfenced));
        if (!broker.isUnfenced() && (isRest || !broker.isFenced() || held)) {
            return Decision.nothing(false);
        }
        PartitionTransitions transitions = new PartitionTransitions(image, context);
        transitions.brokers().setLive(id, true);
        boolean done = transitions.grants().grantLeaderless(true);
        List<Record> records = new ArrayList<>();
        if (broker.isFenced()) {
            records.add(StateRecords.of(broker, BrokerState.UNFENCED, reason));
        }
        records.addAll(transitions.records());
        if (records.isEmpty()) {
            return Decision.nothing(true);
        }
        String sentence =
                Sentences.join("Broker " + id + " was unfenced: " + Sentences.clause(reason), transitions.summary());
        return Decision.of(CauseKind.BROKER_UNFENCED, Decision.actor(id), sentence, records)
                .withRest(!done, new UnfenceBroker(id, epoch, reason, true));
    }
}
