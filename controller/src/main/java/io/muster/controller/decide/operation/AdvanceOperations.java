package io.muster.controller.decide.operation;

import io.muster.controller.decide.Command;
import io.muster.controller.decide.Decision;
import io.muster.controller.decide.DecisionContext;
import io.muster.log.v1.OperationRecord;
import io.muster.log.v1.OperationState;
import io.muster.metadata.image.MetadataImage;

/**
 * Goes on with the operations that run: hands leaderships over, gives replicas to a replacement, removes brokers that are empty, and ends
 * what is done or over. What moves for the sake of placement is not done here but by {@link
 * io.muster.controller.decide.balance.Balance}, whose rules read the operations. Asked by a timer; empty if nothing has to change. The
 * reply is the number of partitions and operations that changed.
 */
public record AdvanceOperations() implements Command<Integer> {
    @Override
    public boolean canWait() {
        return true;
    }

    @Override
    public Decision<Integer> decide(MetadataImage image, DecisionContext context) {
        OperationRound round = new OperationRound(image, context);
        for (OperationRecord operation : image.operations().open()) {
            if (operation.getState() == OperationState.RUNNING) {
                round.advance(operation);
            }
        }
        return round.decision();
    }
}
