package io.muster.testkit.sim.node;

import io.muster.controller.lease.Promises;
import io.muster.rpc.v1.LeasePromise;
import io.muster.rpc.v1.LeaseRequest;
import io.muster.testkit.sim.world.Channel;
import io.muster.testkit.sim.world.SimProcess;
import java.util.function.BiConsumer;
import org.jspecify.annotations.Nullable;

/** Carries one broker's lease requests to the real code of one voter, as gRPC does. A request reopens a broken stream. Not thread-safe. */
final class SimLeaseStream {
    private final Shared shared;
    private final Voters voters;
    private final SimProcess process;
    private final int voterId;
    private final BiConsumer<LeasePromise, ObservedLease.Answer> onAnswer;
    private @Nullable Connection connection;

    SimLeaseStream(
            Shared shared,
            Voters voters,
            SimProcess process,
            int voterId,
            BiConsumer<LeasePromise, ObservedLease.Answer> onAnswer) {
        this.shared = shared;
        this.voters = voters;
        this.process = process;
        this.voterId = voterId;
        this.onAnswer = onAnswer;
    }

    void send(LeaseRequest request) {
        if (connection == null || connection.channel.isLost()) {
            SimVoter voter = voters.running(voterId);
            if (voter == null || !shared.world().network().canCall(process.node(), voterId)) {
                return;
            }
            connection = new Connection(voter);
        }
        Connection open = connection;
        long sentNs = shared.world().queue().nowNs();
        open.channel.upAtLeastOnce(() -> open.receive(request, sentNs));
    }

    private final class Connection {
        final Promises.Stream stream;
        final Channel channel;
        final SimVoter voter;

        Connection(SimVoter voter) {
            this.voter = voter;
            stream = voter.unit().promises().open(this::answer);
            channel = shared.world().network().open(process, voter.process(), () -> {}, how -> stream.close());
        }

        void receive(LeaseRequest request, long sentNs) {
            voter.leaseRequests().add(request.getIncarnation());
            voter.heartbeats().leaseRequested(request.getBrokerId(), sentNs);
            stream.onRequest(request);
        }

        private void answer(LeasePromise promise) {
            // A broker ignores a refusal, so it needs no event.
            if (promise.getLeaseMs() > 0 || promise.getExiting()) {
                LeasePromise sent = shared.bugs().promised(promise);
                var original =
                        new ObservedLease.Answer(promise, shared.world().queue().nowNs());
                channel.downAtLeastOnce(() -> onAnswer.accept(sent, original));
            }
        }
    }
}
