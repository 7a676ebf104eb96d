package io.muster.controller.decide.operation;

import io.muster.controller.decide.Decision;
import io.muster.controller.decide.DecisionContext;
import io.muster.controller.decide.KnownBrokers;
import io.muster.controller.decide.Sentences;
import io.muster.controller.decide.request.AdminCommand;
import io.muster.controller.decide.request.OperatorDecision;
import io.muster.error.ErrorCode;
import io.muster.error.MusterException;
import io.muster.metadata.image.MetadataImage;
import io.muster.metadata.image.broker.Broker;
import io.muster.rpc.v1.ChangeReply;
import io.muster.rpc.v1.SetBrokerCordonRequest;
import java.util.List;

/**
 * Cordons a broker, so that it keeps what it has and gets nothing new, or removes the cordon.
 *
 * @param request what is wanted
 */
public record SetCordon(SetBrokerCordonRequest request) implements AdminCommand<ChangeReply> {
    @Override
    public Decision<ChangeReply> decide(MetadataImage image, DecisionContext context) {
        Broker broker = KnownBrokers.named(image, request.getId());
        boolean cordoned = request.getCordoned();
        boolean byBroker = request.getOptions().getByBroker();
        if (byBroker && !cordoned && broker.isCordonedByOperator()) {
            throw new MusterException(
                    ErrorCode.PERMISSION_DENIED,
                    "An operator has cordoned broker " + broker.id()
                            + ", and only an operator can undo that: 'muster brokers uncordon " + broker.id() + "'.");
        }
        boolean operatorTakesOver = !byBroker && broker.isCordonedByItself();
        if (broker.isCordoned() == cordoned && !operatorTakesOver) {
            return OperatorDecision.nothing(
                    "Broker " + broker.id() + (cordoned ? " is already cordoned" : " is not cordoned"));
        }
        String why = Sentences.clause(request.getReason());
        String sentence = "Broker " + broker.id()
                + (cordoned ? " is cordoned: it keeps its partitions and gets no new ones" : " is no longer cordoned")
                + (why.isEmpty() ? "" : " (" + why + ")");
        return OperatorDecision.of(sentence, List.of(OwnDrain.cordon(broker.id(), cordoned, byBroker)));
    }
}
