package io.muster.controller.decide.resource;

import static io.muster.metadata.image.PartitionState.NONE;

import io.muster.controller.decide.Decision;
import io.muster.controller.decide.DecisionContext;
import io.muster.controller.decide.Sentences;
import io.muster.controller.decide.handover.PartitionTransitions;
import io.muster.controller.placement.rules.BrokerIndex;
import io.muster.controller.placement.rules.Candidacies;
import io.muster.log.v1.CauseKind;
import io.muster.log.v1.Record;
import io.muster.metadata.image.MetadataImage;
import io.muster.metadata.image.PartitionState;
import io.muster.metadata.image.broker.Broker;
import io.muster.metadata.record.Feature;
import java.util.ArrayList;
import java.util.List;

/**
 * Changes the entries of one broker, together with the leaderships that depend on them. A grant belongs to the entry that the broker had at
 * that time, so any change of the entry revokes it in the same batch. The broker relies on that when it releases before it sees the revoke.
 * Not thread-safe; lives for one decision.
 *
 * <p>An entry is a name and an id that rises within one process. From format level 10 on, the offset of its last record is its place in the
 * queue, so the record is repeated for an owner that loses the name.
 */
final class EntryChanges {
    private final MetadataImage image;
    private final PartitionTransitions transitions;
    private final List<Record> entries = new ArrayList<>();
    private Broker broker;

    EntryChanges(MetadataImage image, DecisionContext context, Broker broker) {
        this.image = image;
        this.transitions = new PartitionTransitions(image, context.inOnePiece());
        this.broker = broker;
    }

    /** @param entryId 0 to leave the election */
    void put(String name, long entryId) {
        long offset = Feature.ELECTION_QUEUE.isIn(image.formatLevel()) ? image.nextOffset() : 0;
        broker = broker.withEntry(name, entryId, offset);
        transitions.brokers().setEntries(broker);
        entries.add(Candidacies.record(broker, name));
        image.resource(name).ifPresent(resource -> follow(transitions.now(resource.slotOf(0))));
    }

    private void follow(PartitionState state) {
        if (state.leader() == broker.id()) {
            transitions.grants().revoke(state, NONE);
        } else if (state.isAdding(broker.id()) && !broker.hasCode(state.resource())) {
            transitions.moves().cancelTarget(state, broker.id());
        } else if (state.target() == broker.id() && Feature.ELECTION_QUEUE.isIn(image.formatLevel())) {
            transitions.grants().retarget(state, NONE); // it has lost its place
        } else if (state.leader() == NONE && !state.isHandingOver()) {
            transitions.grants().grantLeaderless(state, true);
        }
    }

    /** The brokers, with the changed entries. */
    BrokerIndex brokers() {
        return transitions.brokers();
    }

    List<Record> records() {
        List<Record> all = new ArrayList<>(entries);
        all.addAll(transitions.records());
        return all;
    }

    <T> Decision<T> decision(String head, T reply) {
        String sentence = Sentences.join(head, transitions.summary());
        return new Decision<>(
                Decision.cause(CauseKind.HAND_OVER, Decision.actor(broker.id()), sentence), records(), offset -> reply);
    }
}
