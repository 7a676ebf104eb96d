package io.muster.controller.liveness;

import io.muster.rpc.v1.ConfirmDeathReply;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.function.Consumer;

/** Gets another voter's confirmation of a death, so that a fault on one network path proves nothing. Thread-safe; never blocks. */
public interface SecondVoter {
    /** For a quorum of one. */
    SecondVoter NONE = new SecondVoter() {
        @Override
        public Set<Integer> otherVoters() {
            return Set.of();
        }

        @Override
        public void askAll(int broker, String incarnation, Consumer<ConfirmDeathReply> onReply) {}
    };

    /** The node ids of the voters other than this one, whether or not they run. */
    Set<Integer> otherVoters();

    /** Asks the other voters about a process. Replies come on any thread, or not at all. */
    void askAll(int broker, String incarnation, Consumer<ConfirmDeathReply> onReply);

    /** Completes at the first confirmation, or immediately in a quorum of one. Otherwise it never completes. */
    default CompletionStage<Void> confirmation(int broker, String incarnation) {
        Set<Integer> others = otherVoters();
        CompletableFuture<Void> confirmed = new CompletableFuture<>();
        if (others.isEmpty()) {
            confirmed.complete(null);
        } else {
            askAll(broker, incarnation, reply -> {
                // An address may lead back to this voter, or to a node that no longer votes.
                if (reply.getConfirmed() && reply.getVoterId() != broker && others.contains(reply.getVoterId())) {
                    confirmed.complete(null);
                }
            });
        }
        return confirmed;
    }
}
