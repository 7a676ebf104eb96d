package io.muster.controller.decide.operation;

import io.muster.controller.decide.Decision;
import io.muster.controller.decide.DecisionContext;
import io.muster.controller.decide.KnownBrokers;
import io.muster.controller.decide.Refusal;
import io.muster.controller.decide.Sentences;
import io.muster.controller.decide.request.AdminCommand;
import io.muster.controller.decide.request.OperatorDecision;
import io.muster.log.v1.BrokerTraitsRecord;
import io.muster.log.v1.Record;
import io.muster.metadata.image.MetadataImage;
import io.muster.metadata.image.MetadataSize;
import io.muster.metadata.image.broker.Broker;
import io.muster.metadata.image.broker.BrokerLimits;
import io.muster.rpc.v1.ChangeReply;
import io.muster.rpc.v1.SetBrokerTraitsRequest;
import java.util.ArrayList;
import java.util.List;
import java.util.TreeMap;

/**
 * Sets the rack, the tags or the capacity of a broker instead of its config. Balance then moves what has to move.
 *
 * @param request what is wanted
 */
public record SetTraits(SetBrokerTraitsRequest request) implements AdminCommand<ChangeReply> {
    @Override
    public Decision<ChangeReply> decide(MetadataImage image, DecisionContext context) {
        Broker broker = KnownBrokers.named(image, request.getTraits().getBrokerId());
        BrokerTraitsRecord wanted = request.getTraits();
        Refusal refusal = new Refusal("Broker " + broker.id() + " cannot be changed");
        check(wanted, refusal);
        BrokerTraitsRecord.Builder traits =
                request.getReset() ? BrokerTraitsRecord.newBuilder() : broker.orderedTraits().toBuilder();
        if (wanted.hasTags()) {
            traits.clearTags(); // tags are replaced, not added
        }
        BrokerTraitsRecord now =
                traits.mergeFrom(wanted).setBrokerId(broker.id()).build();
        if (now.getSerializedSize() > BrokerLimits.REGISTRATION_BYTES_MAX) {
            throw refusal.invalid("its rack and tags take " + now.getSerializedSize() + " bytes and the limit is "
                    + BrokerLimits.REGISTRATION_BYTES_MAX);
        }
        // A broker without orders has an empty record, which names no broker.
        BrokerTraitsRecord before =
                broker.orderedTraits().toBuilder().setBrokerId(broker.id()).build();
        if (now.equals(before)) {
            return OperatorDecision.nothing("Nothing changes for broker " + broker.id());
        }
        context.quota().check(image, MetadataSize.of(now) - MetadataSize.of(before), refusal::message);
        String why = Sentences.clause(request.getReason());
        String sentence =
                "Broker " + broker.id() + " now uses " + Sentences.labels(words(now)) + Sentences.because(why);
        return OperatorDecision.of(
                sentence, List.of(Record.newBuilder().setBrokerTraits(now).build()));
    }

    private void check(BrokerTraitsRecord wanted, Refusal refusal) {
        boolean isEmpty = !wanted.hasRack() && !wanted.hasTags() && !wanted.hasCapacity();
        if (isEmpty && !request.getReset()) {
            throw refusal.invalid("the request names nothing to set");
        }
        if (wanted.hasCapacity() && (wanted.getCapacity() < 1 || wanted.getCapacity() > BrokerLimits.CAPACITY_MAX)) {
            throw refusal.invalid("capacity " + wanted.getCapacity() + " is outside 1 to " + BrokerLimits.CAPACITY_MAX);
        }
    }

    private static String words(BrokerTraitsRecord traits) {
        List<String> parts = new ArrayList<>();
        if (traits.hasCapacity()) {
            parts.add("capacity " + traits.getCapacity());
        }
        if (traits.hasRack()) {
            parts.add(traits.getRack().isEmpty() ? "no rack" : "rack " + traits.getRack());
        }
        if (traits.hasTags()) {
            parts.add("the tags " + new TreeMap<>(traits.getTags().getTagsMap()));
        }
        return parts.isEmpty() ? "its configured values" : String.join(", ", parts);
    }
}
