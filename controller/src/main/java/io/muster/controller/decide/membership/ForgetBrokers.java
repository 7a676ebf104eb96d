package io.muster.controller.decide.membership;

import io.muster.controller.decide.Command;
import io.muster.controller.decide.Decision;
import io.muster.controller.decide.DecisionContext;
import io.muster.controller.decide.Sentences;
import io.muster.controller.decide.operation.Forgetting;
import io.muster.controller.placement.rules.Blocker;
import io.muster.log.v1.CauseKind;
import io.muster.log.v1.Record;
import io.muster.metadata.image.MetadataImage;
import io.muster.metadata.image.broker.Broker;
import io.muster.text.Lengths;
import java.time.Duration;
import java.util.List;

/**
 * Removes brokers that have been down for long and hold nothing. Unlike a decommission, this lets them register again. The reply is their
 * number.
 *
 * @param silent the brokers without a recent heartbeat
 * @param afterMs how long a broker must have been fenced
 */
public record ForgetBrokers(List<Integer> silent, long afterMs) implements Command<Integer> {
    /** Keeps the sentence of one batch readable. */
    private static final int BATCH_MAX = 50;

    public ForgetBrokers {
        silent = List.copyOf(silent);
    }

    /** The brokers that this command would remove. */
    public List<Broker> due(MetadataImage image, long clockMs) {
        List<Broker> due = silent.stream()
                .flatMap(id -> image.broker(id).stream())
                .filter(broker ->
                        broker.isFenced() && clockMs - broker.absence().stateSinceMs() >= afterMs)
                .filter(broker -> image.work(broker.id()).replicas() == 0 && image.hasNothing(broker.id()))
                .filter(broker -> !Forgetting.hasOrders(broker)
                        && image.operations().openOn(broker.id()).isEmpty())
                .limit(BATCH_MAX)
                .toList();
        // After a restore or a recovery, a broker without replicas may still have the only copy of a partition.
        return !due.isEmpty() && Blocker.anyUnconfirmed(image).isEmpty() ? due : List.of();
    }

    @Override
    public Decision<Integer> decide(MetadataImage image, DecisionContext context) {
        List<Broker> due = due(image, context.clockMs());
        if (due.isEmpty() || context.hold().isActive()) {
            return Decision.nothing(0);
        }
        List<Record> records = due.stream().map(Forgetting::record).toList();
        String sentence = "Forgot "
                + Sentences.brokers(due.stream().map(Broker::id).toList()) + ": no replicas, and down for at least "
                + Lengths.words(Duration.ofMillis(afterMs)) + " (broker.forget.after.ms)";
        return new Decision<>(
                Decision.cause(CauseKind.BROKER_REMOVED, Decision.CONTROLLER, sentence), records, offset -> due.size());
    }
}
