package io.muster.quorum.engine;

import io.muster.error.ErrorCode;
import io.muster.error.MusterException;
import io.muster.metadata.log.VoterSeat;
import io.muster.quorum.wire.RatisIds;
import java.io.IOException;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionException;
import org.apache.ratis.protocol.ClientId;
import org.apache.ratis.protocol.RaftClientReply;
import org.apache.ratis.protocol.RaftPeer;
import org.apache.ratis.protocol.SetConfigurationRequest;
import org.apache.ratis.protocol.SetConfigurationRequest.Arguments;
import org.apache.ratis.protocol.SetConfigurationRequest.Mode;
import org.apache.ratis.protocol.TransferLeadershipRequest;
import org.apache.ratis.protocol.exceptions.LeaderNotReadyException;
import org.apache.ratis.protocol.exceptions.NotLeaderException;
import org.apache.ratis.protocol.exceptions.ReconfigurationInProgressException;
import org.apache.ratis.protocol.exceptions.ReconfigurationTimeoutException;
import org.apache.ratis.protocol.exceptions.SetConfigurationException;
import org.apache.ratis.server.RaftServer;
import org.apache.ratis.util.function.CheckedFunction;
import org.jspecify.annotations.Nullable;

/**
 * Has Ratis change its configuration, and explains why it does not. Always by comparison with what the caller knows: Ratis's other modes let
 * two administrators undo each other's change unseen. Stateless.
 */
final class VoterChange {
    private static final long STEP_DOWN_MS = 2_000;

    private VoterChange() {}

    static CompletableFuture<@Nullable Void> start(
            RaftServer server, RaftServer.Division division, List<VoterSeat> now, List<VoterSeat> next) {
        var request = new SetConfigurationRequest(
                ClientId.randomId(),
                server.getId(),
                division.getMemberId().getGroupId(),
                0,
                new Arguments.Builder()
                        .setMode(Mode.COMPARE_AND_SET)
                        .setServersInCurrentConf(peers(now))
                        .setServersInNewConf(peers(next))
                        .build());
        return send(server::setConfigurationAsync, request);
    }

    /** The leader steps down. Ratis refuses to transfer leadership to a certain voter while a change goes on. */
    static CompletableFuture<@Nullable Void> cancel(RaftServer server, RaftServer.Division division) {
        var request = new TransferLeadershipRequest(
                ClientId.randomId(), server.getId(), division.getMemberId().getGroupId(), 0, null, STEP_DOWN_MS);
        return send(server::transferLeadershipAsync, request);
    }

    private static <Q> CompletableFuture<@Nullable Void> send(
            CheckedFunction<Q, CompletableFuture<RaftClientReply>, IOException> call, Q request) {
        try {
            return call.apply(request).handle((reply, error) -> {
                Throwable problem = error != null ? error : reply.getException();
                if (problem != null || !reply.isSuccess()) {
                    throw explain(problem);
                }
                return null;
            });
        } catch (IOException e) {
            return CompletableFuture.failedFuture(explain(e));
        }
    }

    private static List<RaftPeer> peers(List<VoterSeat> seats) {
        return seats.stream()
                .map(seat -> RatisIds.peer(seat.raftId(), seat.endpoint()))
                .toList();
    }

    private static MusterException explain(@Nullable Throwable error) {
        Throwable cause = error;
        while (cause instanceof CompletionException && cause.getCause() != null) {
            cause = cause.getCause();
        }
        if (cause instanceof NotLeaderException || cause instanceof LeaderNotReadyException) {
            return new MusterException(ErrorCode.NOT_CONTROLLER, "This node does not lead the quorum.", cause);
        }
        if (cause instanceof ReconfigurationInProgressException) {
            return new MusterException(
                    ErrorCode.FAILED_PRECONDITION,
                    "Another voter change is in progress. Wait for it, or cancel it with 'muster quorum cancel-change'.",
                    cause);
        }
        if (cause instanceof ReconfigurationTimeoutException) {
            return new MusterException(
                    ErrorCode.FAILED_PRECONDITION,
                    "The new voter did not catch up, so nothing was changed. Check that the voters can reach its "
                            + "quorum.listener, check its log and the controller's, and retry.",
                    cause);
        }
        if (cause instanceof SetConfigurationException) {
            return new MusterException(
                    ErrorCode.FAILED_PRECONDITION,
                    "The voters were changed concurrently, so this change was not applied. Check them with 'muster quorum "
                            + "status'.",
                    cause);
        }
        String unknown = "The outcome of the voter change is unknown (" + cause
                + "). Check the voters with 'muster quorum status'.";
        return cause == null
                ? new MusterException(ErrorCode.UNKNOWN_OUTCOME, unknown)
                : new MusterException(ErrorCode.UNKNOWN_OUTCOME, unknown, cause);
    }
}
