package io.muster.controller.decide.operation;

import io.muster.controller.decide.Decision;
import io.muster.controller.decide.DecisionContext;
import io.muster.controller.decide.OperationNames;
import io.muster.controller.decide.request.AdminCommand;
import io.muster.error.ErrorCode;
import io.muster.error.MusterException;
import io.muster.log.v1.CauseKind;
import io.muster.log.v1.OperationKind;
import io.muster.log.v1.OperationRecord;
import io.muster.log.v1.OperationState;
import io.muster.log.v1.Record;
import io.muster.metadata.image.MetadataImage;
import io.muster.metadata.image.Operations;
import io.muster.rpc.v1.ChangeOperationRequest;
import io.muster.rpc.v1.OperationReply;
import java.util.List;

/**
 * Pauses, resumes or cancels an operation. Partitions that are on the way arrive all the same.
 *
 * @param request which, and what to do with it
 */
public record ChangeOperation(ChangeOperationRequest request) implements AdminCommand<OperationReply> {
    @Override
    public Decision<OperationReply> decide(MetadataImage image, DecisionContext context) {
        long id = request.getId();
        OperationRecord old = image.operations()
                .find(id)
                .orElseThrow(() -> new MusterException(
                        ErrorCode.NOT_FOUND, "There is no operation " + id + "; 'muster operations list' shows all."));
        OperationState state = switch (request.getAction()) {
            case PAUSE -> OperationState.PAUSED;
            case RESUME -> OperationState.RUNNING;
            case CANCEL -> OperationState.CANCELLED;
            case OPERATION_ACTION_UNSPECIFIED, UNRECOGNIZED ->
                throw new MusterException(
                        ErrorCode.INVALID_ARGUMENT, "The request specifies no action for operation " + id + ".");
        };
        if (request.getOptions().getByBroker() && !old.getByBroker()) {
            throw new MusterException(
                    ErrorCode.PERMISSION_DENIED,
                    "An operator has started operation " + id + ", and only an operator can change it.");
        }
        if (old.getState() == state) {
            return Decision.nothing(reply(image, old, context, -1, "Operation " + id + " is already " + state));
        }
        if (!Operations.isOpen(old)) {
            throw new MusterException(
                    ErrorCode.FAILED_PRECONDITION, "Operation " + id + " has ended: it is " + old.getState() + ".");
        }
        boolean isPausable = old.getKind() != OperationKind.MAINTENANCE && old.getKind() != OperationKind.REPLACE_NOW;
        if (state == OperationState.PAUSED && !isPausable) {
            throw new MusterException(
                    ErrorCode.FAILED_PRECONDITION,
                    "The " + OperationNames.of(old) + " cannot be paused; cancel it with 'muster operations cancel "
                            + id + "'.");
        }
        OperationRecord changed = old.toBuilder().setState(state).build();
        String sentence = "The " + OperationNames.of(old) + " was "
                + switch (state) {
                    case PAUSED -> "paused";
                    case RUNNING -> "resumed";
                    default -> "cancelled";
                };
        return new Decision<>(
                Decision.cause(CauseKind.OPERATOR, Decision.CONTROLLER, sentence),
                List.of(Record.newBuilder().setOperation(changed).build()),
                offset -> reply(image, changed, context, offset, sentence));
    }

    private static OperationReply reply(
            MetadataImage image, OperationRecord operation, DecisionContext context, long offset, String message) {
        return OperationReply.newBuilder()
                .setOperation(OperationProgress.of(image, operation, context))
                .setOffset(offset)
                .setMessage(message)
                .build();
    }
}
