package io.muster.quorum.leadership;

import java.util.Map;
import java.util.Queue;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.ConcurrentLinkedQueue;
import org.apache.ratis.proto.RaftProtos.RequestVoteRequestProto;
import org.apache.ratis.thirdparty.io.grpc.ClientCall;

/**
 * Cancels a voter's outgoing vote calls while it handles a vote request of a later term. Ratis replies to that request only after its own
 * election or pre-vote has ended, which would wait for a silent leader until the election timeout. The call to the candidate is cancelled,
 * too: it uses another connection than the request, and that one may still be stalled. Thread-safe.
 */
final class PendingVoteCalls {
    private final Map<ClientCall<?, ?>, RequestVoteRequestProto> calls = new ConcurrentHashMap<>();
    private final Queue<RequestVoteRequestProto> votesInProgress = new ConcurrentLinkedQueue<>();

    void add(ClientCall<?, ?> call, RequestVoteRequestProto own) {
        calls.put(call, own);
        votesInProgress.forEach(this::cancelBefore);
    }

    void remove(ClientCall<?, ?> call) {
        calls.remove(call);
    }

    /** Runs {@code handler}, which blocks until Ratis has replied to {@code vote}. */
    void handleVote(RequestVoteRequestProto vote, Runnable handler) {
        votesInProgress.add(vote);
        try {
            cancelBefore(vote);
            handler.run();
        } finally {
            votesInProgress.remove(vote);
        }
    }

    private void cancelBefore(RequestVoteRequestProto vote) {
        calls.forEach((call, own) -> {
            // A pre-vote carries the current term, in which this voter can still vote.
            boolean isSuperseded = own.getPreVote()
                    ? own.getCandidateTerm() <= vote.getCandidateTerm()
                    : own.getCandidateTerm() < vote.getCandidateTerm();
            if (isSuperseded && calls.remove(call, own)) {
                call.cancel("another voter has started an election", null);
            }
        });
    }
}
