package io.muster.node.status;

import static io.muster.node.status.PageJson.read;

import com.google.protobuf.Message;
import io.muster.client.MusterAdmin;
import io.muster.error.ErrorCode;
import io.muster.error.MusterException;
import io.muster.log.v1.OperationKind;
import io.muster.rpc.v1.CanStopRequest;
import io.muster.rpc.v1.ExplainBrokerRequest;
import io.muster.rpc.v1.ExplainPartitionRequest;
import io.muster.rpc.v1.ForecastReply;
import io.muster.rpc.v1.ForecastRequest;
import io.muster.rpc.v1.ReadHistoryReply;
import io.muster.rpc.v1.ReadHistoryRequest;
import java.util.concurrent.CompletionStage;

/** What every visitor of the page may ask the controller, by the name of the gRPC method. Stateless. */
final class Queries {
    private static final int CHANGES_MAX = 500;

    private Queries() {}

    static CompletionStage<? extends Message> ask(MusterAdmin admin, String method, String json) {
        return switch (method) {
            case "CanStop" ->
                admin.canStop(read(json, CanStopRequest.newBuilder()).build());
            case "Forecast" ->
                forecast(admin, read(json, ForecastRequest.newBuilder()).build());
            case "ExplainBroker" ->
                admin.explainBroker(
                        read(json, ExplainBrokerRequest.newBuilder()).build());
            case "ExplainPartition" ->
                admin.explainPartition(
                        read(json, ExplainPartitionRequest.newBuilder()).build());
            case "ReadHistory" -> history(admin, read(json, ReadHistoryRequest.newBuilder()));
            default -> throw new MusterException(ErrorCode.NOT_FOUND, "The status page has no such question.");
        };
    }

    private static CompletionStage<ReadHistoryReply> history(MusterAdmin admin, ReadHistoryRequest.Builder request) {
        request.setLimit(request.getLimit() == 0 ? CHANGES_MAX : Math.min(CHANGES_MAX, request.getLimit()));
        ReadHistoryReply.Builder whole = ReadHistoryReply.newBuilder();
        return admin.readHistory(request.build(), whole::mergeFrom).thenApply(end -> whole.build());
    }

    /** A visitor must not make the controller build resources and brokers that he has invented. */
    private static CompletionStage<ForecastReply> forecast(MusterAdmin admin, ForecastRequest request) {
        if (!request.getSuppositionsList().stream()
                .allMatch(one -> one.hasLostBroker() || one.getOperation().getKind() == OperationKind.DRAIN)) {
            throw new MusterException(
                    ErrorCode.PERMISSION_DENIED,
                    "The status page forecasts only losses and drains. Use 'muster what-if'.");
        }
        return admin.forecast(request);
    }
}
