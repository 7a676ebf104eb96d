package io.muster;

import io.muster.client.Answers;
import io.muster.client.MusterAdmin;
import io.muster.error.ErrorCode;
import io.muster.error.MusterException;
import io.muster.log.v1.OperationKind;
import io.muster.logging.SafeLogger;
import io.muster.metadata.image.Operations;
import io.muster.rpc.v1.ChangeOperationRequest;
import io.muster.rpc.v1.ChangeOptions;
import io.muster.rpc.v1.ListOperationsRequest;
import io.muster.rpc.v1.OperationAction;
import io.muster.rpc.v1.OperationInfo;
import io.muster.rpc.v1.SetBrokerCordonRequest;
import io.muster.rpc.v1.StartOperationRequest;
import java.util.concurrent.CompletionStage;

/** The requests with which a member drains itself. Blocks. Stateless. */
record MemberDrain(MusterAdmin admin, int nodeId) {
    private static final SafeLogger LOG = SafeLogger.of(MemberDrain.class);
    private static final ChangeOptions OWN =
            ChangeOptions.newBuilder().setByBroker(true).build();

    void start() {
        Answers.await(admin.startOperation(StartOperationRequest.newBuilder()
                .setKind(OperationKind.DRAIN_LEADERS)
                .addBrokers(nodeId)
                .setReason("its program asked for it")
                .setOptions(OWN)
                .build()));
    }

    void end() {
        for (OperationInfo operation : Answers.await(admin.listOperations(ListOperationsRequest.getDefaultInstance()))
                .getOperationsList()) {
            if (Operations.isOpen(operation.getState())
                    && operation.getKind() == OperationKind.DRAIN_LEADERS
                    && operation.getBrokersList().contains(nodeId)) {
                cancel(operation);
            }
        }
        awaitIfPermitted(admin.setBrokerCordon(SetBrokerCordonRequest.newBuilder()
                .setId(nodeId)
                .setCordoned(false)
                .setOptions(OWN)
                .build()));
    }

    private void cancel(OperationInfo operation) {
        try {
            awaitIfPermitted(admin.changeOperation(ChangeOperationRequest.newBuilder()
                    .setId(operation.getId())
                    .setAction(OperationAction.CANCEL)
                    .setOptions(OWN)
                    .build()));
        } catch (MusterException e) {
            if (e.code() != ErrorCode.FAILED_PRECONDITION) { // otherwise it has just ended by itself
                throw e;
            }
        }
    }

    private void awaitIfPermitted(CompletionStage<?> change) {
        try {
            Answers.await(change);
        } catch (MusterException e) {
            if (e.code() != ErrorCode.PERMISSION_DENIED) {
                throw e;
            }
            LOG.warn("Broker {} stays drained: {}", nodeId, e.getMessage());
        }
    }
}
