package io.muster.client;

import io.muster.error.ErrorCode;
import io.muster.error.MusterException;
import io.muster.rpc.v1.AdminServiceGrpc.AdminServiceBlockingStub;
import io.muster.rpc.v1.ChangeReply;
import io.muster.rpc.v1.TransferControllerRequest;

/** Asks one controller for a transfer. A dry run first shows whether it knows targets: otherwise it would choose any voter. Stateless. */
final class TransferCall {
    private TransferCall() {}

    static ChangeReply send(AdminServiceBlockingStub controller, TransferControllerRequest request) {
        if (request.hasTo()) {
            ChangeReply preview = controller.transferController(request.toBuilder()
                    .setOptions(request.getOptions().toBuilder().setDryRun(true))
                    .build());
            if (!preview.hasLeaderId()) {
                throw new MusterException(
                        ErrorCode.FAILED_PRECONDITION,
                        "The controller runs an older version, which cannot transfer to a given voter. Nothing was"
                                + " changed. Omit the target, or upgrade the voters first.");
            }
        }
        return controller.transferController(request);
    }
}
