package io.muster.controller.decide.suspicion;

import io.muster.controller.decide.Decision;
import io.muster.controller.decide.DecisionContext;
import io.muster.controller.decide.KnownResources;
import io.muster.controller.decide.Sentences;
import io.muster.controller.decide.handover.PartitionTransitions;
import io.muster.controller.decide.request.AdminCommand;
import io.muster.controller.decide.request.OperatorDecision;
import io.muster.log.v1.Record;
import io.muster.metadata.image.MetadataImage;
import io.muster.metadata.image.PartitionState;
import io.muster.metadata.image.Suspect;
import io.muster.rpc.v1.ChangeReply;
import io.muster.rpc.v1.ReleasePartitionRequest;
import java.util.ArrayList;
import java.util.List;

/**
 * An operator lets a parked partition be led again: it is granted at once if somebody can lead it, and what it was suspected of
 * is forgotten.
 *
 * @param request which
 */
public record ReleasePartition(ReleasePartitionRequest request) implements AdminCommand<ChangeReply> {
    @Override
    public Decision<ChangeReply> decide(MetadataImage image, DecisionContext context) {
        PartitionState state = KnownResources.partition(image, request.getResource(), request.getPartition());
        String what = state.name();
        Suspect suspect = image.suspect(state.slot()).orElse(null);
        if (suspect == null) {
            return OperatorDecision.nothing(what + " is neither parked nor suspected");
        }
        PartitionTransitions transitions = new PartitionTransitions(image, context.inOnePiece());
        if (suspect.parked()) {
            transitions.grants().unpark(state);
        }
        List<Record> records = new ArrayList<>();
        records.add(Suspicions.cleared(state.slot()));
        records.addAll(transitions.records());
        String head = suspect.parked() ? what + " was released" : what + " is no longer suspected";
        String sentence = Sentences.join(head, transitions.summary());
        return OperatorDecision.of(sentence, records);
    }
}
