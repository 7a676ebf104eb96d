package io.muster.controller.decide.operation;

import io.muster.controller.decide.Decision;
import io.muster.controller.decide.DecisionContext;
import io.muster.controller.decide.request.AdminCommand;
import io.muster.controller.decide.request.OperatorDecision;
import io.muster.error.ErrorCode;
import io.muster.error.MusterException;
import io.muster.log.v1.BrokerIdFreedRecord;
import io.muster.log.v1.Record;
import io.muster.metadata.image.MetadataImage;
import io.muster.metadata.image.broker.RemovedBroker;
import io.muster.rpc.v1.ChangeReply;
import io.muster.rpc.v1.FreeBrokerIdRequest;
import java.util.List;

/**
 * Lets another storage directory, or the next start of a voter, use the id of a broker that was removed for good.
 *
 * @param request which id
 */
public record FreeBrokerId(FreeBrokerIdRequest request) implements AdminCommand<ChangeReply> {
    @Override
    public Decision<ChangeReply> decide(MetadataImage image, DecisionContext context) {
        int id = request.getId();
        RemovedBroker removed = image.removedBroker(id)
                .orElseThrow(() -> new MusterException(
                        ErrorCode.NOT_FOUND,
                        "No broker " + id + " was removed from this cluster, so its id need not be freed."));
        if (removed.idIsFree()) {
            return OperatorDecision.nothing("The id " + id + " is already free");
        }
        String sentence = "Another broker may use the id " + id + " from now on";
        return OperatorDecision.of(
                sentence,
                List.of(Record.newBuilder()
                        .setBrokerIdFreed(BrokerIdFreedRecord.newBuilder().setBrokerId(id))
                        .build()));
    }
}
