package io.muster.agent.rpc;

import io.grpc.Channel;
import io.grpc.Status;
import io.grpc.SynchronizationContext;
import io.grpc.stub.ClientCallStreamObserver;
import io.muster.client.transport.Channels;
import io.muster.rpc.v1.LeasePromise;
import io.muster.rpc.v1.LeaseRequest;
import io.muster.rpc.v1.LeaseServiceGrpc;
import java.util.function.Consumer;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/** Carries lease requests to one voter. Only the newest request waits for a connection or for flow control. Thread-safe; never blocks. */
final class LeaseCall extends VoterCall<LeaseRequest, LeasePromise> {
    private final String clusterId;
    private final Supplier<@Nullable LeaseRequest> newest;
    private final Consumer<LeasePromise> onAnswer;
    private final @Nullable Channel direct;

    /** Serializes the sends without a lock, which the agent and the I/O thread would take in different orders. */
    private final SynchronizationContext sending = new SynchronizationContext((thread, failure) -> onError(failure));

    private @Nullable ClientCallStreamObserver<LeaseRequest> requests;
    private long sentSequence;

    /** @param direct used in place of a connection; null for none */
    LeaseCall(
            String endpoint,
            @Nullable Channel direct,
            String clusterId,
            Supplier<@Nullable LeaseRequest> newest,
            Consumer<LeasePromise> onAnswer,
            Runnable onNews) {
        super(endpoint, onNews);
        this.direct = direct;
        this.clusterId = clusterId;
        this.newest = newest;
        this.onAnswer = onAnswer;
    }

    @Override
    void open(Channels channels) {
        if (direct == null) {
            super.open(channels);
        } else {
            start(direct);
        }
    }

    @Override
    void close() {
        super.close();
        sending.execute(() -> {
            if (direct != null && requests != null) {
                requests.cancel("closed", null);
            }
        });
    }

    @Override
    void start(Channel opened) {
        // Sends wait until the call has started.
        sending.execute(() -> {
            var unused = LeaseServiceGrpc.newStub(opened).renew(this);
        });
    }

    @Override
    public void beforeStart(ClientCallStreamObserver<LeaseRequest> call) {
        requests = call;
        call.setOnReadyHandler(this::sendNewest);
    }

    void sendNewest() {
        sending.execute(() -> {
            LeaseRequest request = newest.get();
            if (request == null || request.getSequence() == sentSequence || hasEnded()) {
                return;
            }
            expectAnswer();
            if (requests != null && requests.isReady()) {
                sentSequence = request.getSequence();
                requests.onNext(request);
            }
        });
    }

    @Override
    public void onNext(LeasePromise answer) {
        if (voterId() >= 0) {
            answeredBy(voterId());
            onAnswer.accept(answer);
        } else if (answer.getClusterId().equals(clusterId)) {
            answeredBy(answer.getVoterId());
        } else {
            onError(Status.FAILED_PRECONDITION
                    .withDescription("it belongs to another cluster")
                    .asException());
        }
    }
}
