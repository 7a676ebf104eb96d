package io.muster.controller.rpc.session;

import io.grpc.stub.ServerCallStreamObserver;
import io.grpc.stub.StreamObserver;
import io.muster.controller.lease.Promises;
import io.muster.controller.rpc.ErrorMapper;
import io.muster.error.ErrorCode;
import io.muster.rpc.v1.LeasePromise;
import io.muster.rpc.v1.LeaseRequest;
import io.muster.rpc.v1.LeaseServiceGrpc;
import io.muster.rpc.v1.PromiseReport;
import io.muster.rpc.v1.PromiseReportRequest;
import io.muster.security.Caller;
import java.util.HashMap;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.TimeUnit;
import java.util.function.LongSupplier;
import java.util.function.Supplier;

/** Carries lease requests and reports over gRPC; the rules are those of {@link Promises}. Nothing here blocks. Thread-safe. */
public final class LeaseService extends LeaseServiceGrpc.LeaseServiceImplBase {
    private final Promises promises;
    private final LeasePromise greeting;
    private final Supplier<Set<Integer>> voters;
    private final LongSupplier nanoClock;
    private final Set<Renewals> open = ConcurrentHashMap.newKeySet();

    /** @param voters the nodes that may ask for reports */
    public LeaseService(
            Promises promises, String clusterId, int nodeId, Supplier<Set<Integer>> voters, LongSupplier nanoClock) {
        this.promises = promises;
        this.greeting = LeasePromise.newBuilder()
                .setClusterId(clusterId)
                .setVoterId(nodeId)
                .build();
        this.voters = voters;
        this.nanoClock = nanoClock;
    }

    @Override
    public StreamObserver<LeaseRequest> renew(StreamObserver<LeasePromise> answers) {
        ServerCallStreamObserver<LeasePromise> call = (ServerCallStreamObserver<LeasePromise>) answers;
        Renewals renewals = new Renewals(call);
        call.setOnCancelHandler(renewals::end);
        call.setOnCloseHandler(renewals::end);
        open.add(renewals);
        call.onNext(greeting);
        return renewals;
    }

    @Override
    public void reportPromises(PromiseReportRequest request, StreamObserver<PromiseReport> reply) {
        if (Caller.current().isPresent() && voters.get().stream().noneMatch(Caller::maySpeakForVoter)) {
            reply.onError(ErrorMapper.toStatus(
                    ErrorCode.PERMISSION_DENIED, "Only a voter may ask for a report of promises."));
        } else if (!request.getClusterId().equals(greeting.getClusterId())) {
            reply.onError(ErrorMapper.toStatus(
                    ErrorCode.FAILED_PRECONDITION,
                    "This voter reports only to voters of cluster " + greeting.getClusterId() + "."));
        } else {
            reply.onNext(promises.report());
            reply.onCompleted();
        }
    }

    /** The time since the last request of each connected broker. Unlike a report, this is known before the node votes. */
    public Map<Integer, Long> silenceMs() {
        Map<Integer, Long> silence = new HashMap<>();
        long nowNs = nanoClock.getAsLong();
        for (Renewals renewals : open) {
            int broker = renewals.broker;
            if (broker >= 0) {
                silence.merge(broker, TimeUnit.NANOSECONDS.toMillis(nowNs - renewals.heardNs), Math::min);
            }
        }
        return silence;
    }

    /** One broker's stream. */
    private final class Renewals implements StreamObserver<LeaseRequest> {
        private final ServerCallStreamObserver<LeasePromise> call;
        private final Promises.Stream stream = promises.open(this::send);
        private volatile int broker = -1;
        private volatile long heardNs;
        private volatile boolean hasEnded;

        Renewals(ServerCallStreamObserver<LeasePromise> call) {
            this.call = call;
        }

        @Override
        public void onNext(LeaseRequest request) {
            int id = request.getBrokerId();
            if (!hasEnded && Caller.maySpeakFor(id)) {
                heardNs = nanoClock.getAsLong();
                broker = id;
                stream.onRequest(request);
            } else if (end()) {
                call.onError(ErrorMapper.toStatus(
                        ErrorCode.PERMISSION_DENIED,
                        "Broker " + id + " can renew its lease only with the certificate of node/" + id + "."));
            }
        }

        /** An answer that the broker does not read is dropped. */
        private synchronized void send(LeasePromise answer) {
            try {
                if (!hasEnded && call.isReady()) {
                    call.onNext(answer);
                }
            } catch (IllegalStateException e) {
                end(); // an interceptor has just closed the call, and this may be the thread that applies the log
            }
        }

        /** False if it had ended before. */
        synchronized boolean end() {
            hasEnded = true;
            stream.close();
            return open.remove(this);
        }

        @Override
        public void onError(Throwable cause) {
            end();
        }

        @Override
        public void onCompleted() {
            if (end()) {
                call.onCompleted();
            }
        }
    }
}
