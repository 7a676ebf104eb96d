package io.muster.controller.rpc;

import io.grpc.StatusRuntimeException;
import io.muster.client.transport.ErrorStatus;
import io.muster.controller.decide.resource.BrokerShortage;
import io.muster.controller.submit.Errors;
import io.muster.error.ErrorCode;
import io.muster.error.MusterException;

/** What a caller is told of a failure. Stateless. */
public final class ErrorMapper {
    private ErrorMapper() {}

    /** For an error that names no controller. */
    public static StatusRuntimeException toStatus(ErrorCode code, String message) {
        return ErrorStatus.of(new MusterException(code, message), "");
    }

    /** @param controller where the controller is; empty when not known */
    public static StatusRuntimeException toStatus(Throwable error, String controller) {
        MusterException known = Errors.of(error);
        return known.getCause() instanceof BrokerShortage
                ? ErrorStatus.ofBrokerShortage(known)
                : ErrorStatus.of(known, controller);
    }
}
