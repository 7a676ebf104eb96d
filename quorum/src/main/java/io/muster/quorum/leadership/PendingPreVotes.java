package io.muster.quorum.leadership;

import java.util.Map;
import java.util.Queue;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.ConcurrentLinkedQueue;
import org.apache.ratis.proto.RaftProtos.RequestVoteRequestProto;
import org.apache.ratis.thirdparty.io.grpc.ClientCall;

/**
 * Cancels a voter's pre-vote calls while it handles a vote request of a later term. Ratis replies to that request only after its own
 * pre-vote has ended, which would wait for a silent leader until the election timeout. Thread-safe.
 */
final class PendingPreVotes {
    private final Map<ClientCall<?, ?>, RequestVoteRequestProto> preVotes = new ConcurrentHashMap<>();
    private final Queue<RequestVoteRequestProto> votesInProgress = new ConcurrentLinkedQueue<>();

    void add(ClientCall<?, ?> call, RequestVoteRequestProto preVote) {
        preVotes.put(call, preVote);
        votesInProgress.forEach(this::cancelBefore);
    }

    void remove(ClientCall<?, ?> call) {
        preVotes.remove(call);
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
        preVotes.forEach((call, preVote) -> {
            // The candidate is alive and replies by itself.
            boolean isToCandidate = preVote.getServerRequest()
                    .getReplyId()
                    .equals(vote.getServerRequest().getRequestorId());
            if (preVote.getCandidateTerm() < vote.getCandidateTerm()
                    && !isToCandidate
                    && preVotes.remove(call, preVote)) {
                call.cancel("another voter has started an election", null);
            }
        });
    }
}
