package io.muster.controller.decide.handover;

import io.muster.controller.decide.Command;
import io.muster.controller.decide.Decision;
import io.muster.controller.decide.DecisionContext;
import io.muster.controller.decide.KnownBrokers;
import io.muster.controller.decide.Sentences;
import io.muster.log.v1.BrokerState;
import io.muster.log.v1.CauseKind;
import io.muster.metadata.image.MetadataImage;
import io.muster.metadata.image.PartitionState;
import io.muster.metadata.image.broker.Broker;
import io.muster.rpc.v1.Released;
import java.util.List;

/**
 * A broker has released what was revoked from it; each partition is granted on. An ack of another leader epoch, or of a
 * partition that is not being handed over, changes nothing: acks may come twice. True if something was granted on.
 *
 * @param id the broker
 * @param epoch its epoch
 * @param released what it no longer acts for, and never will again at that leader epoch
 */
public record ReportReleased(int id, long epoch, List<Released> released) implements Command<Boolean> {
    public ReportReleased {
        released = List.copyOf(released);
    }

    /** The acknowledgement of the partition's hand-over. */
    public static Released of(PartitionState state) {
        return Released.newBuilder()
                .setResourceId(state.resource().id())
                .setPartition(state.partition())
                .setLeaderEpoch(state.leaderEpoch())
                .build();
    }

    @Override
    public Decision<Boolean> decide(MetadataImage image, DecisionContext context) {
        Broker broker = KnownBrokers.current(image, id, epoch);
        PartitionTransitions transitions = new PartitionTransitions(image, context);
        int acks = 0;
        for (Released ack : released) {
            if (transitions.isFull()) {
                break;
            }
            // Read through the changes: the same ack may be there twice.
            PartitionState now = transitions.partition(ack.getResourceId(), ack.getPartition());
            if (now != null && now.releasing() == id && now.leaderEpoch() == ack.getLeaderEpoch()) {
                transitions.grants().released(now);
                acks++;
            }
        }
        if (transitions.isEmpty()) {
            return Decision.nothing(false);
        }
        if (broker.state() == BrokerState.STOPPING) {
            new Departure(transitions, id).handOver();
        }
        String sentence = Sentences.join(
                "Broker " + id + " released " + Sentences.count(acks, "partition"), transitions.summary());
        return new Decision<>(
                        transitions.attribution().cause(CauseKind.HAND_OVER, Decision.actor(id), sentence),
                        transitions.records(),
                        offset -> true)
                .withRest(transitions.isFull(), this);
    }
}
