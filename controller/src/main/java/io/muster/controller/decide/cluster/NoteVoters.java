package io.muster.controller.decide.cluster;

import io.muster.controller.decide.Decision;
import io.muster.controller.decide.DecisionContext;
import io.muster.controller.decide.Sentences;
import io.muster.controller.decide.request.AdminCommand;
import io.muster.controller.decide.request.OperatorDecision;
import io.muster.log.v1.CauseKind;
import io.muster.metadata.image.MetadataImage;
import io.muster.rpc.v1.ChangeReply;
import io.muster.rpc.v1.ChangeVotersRequest;
import java.util.List;

/**
 * The history says who changed the voters. Who votes is a fact of Raft's own configuration, and stands nowhere else.
 *
 * @param request what was asked for
 * @param sentence what was done
 */
public record NoteVoters(ChangeVotersRequest request, String sentence) implements AdminCommand<ChangeReply> {
    @Override
    public Decision<ChangeReply> decide(MetadataImage image, DecisionContext context) {
        String whole = sentence + Sentences.because(Sentences.clause(request.getReason()));
        return new Decision<>(
                Decision.cause(CauseKind.QUORUM_CHANGE, Decision.CONTROLLER, whole),
                List.of(),
                offset -> OperatorDecision.reply(offset, whole));
    }
}
