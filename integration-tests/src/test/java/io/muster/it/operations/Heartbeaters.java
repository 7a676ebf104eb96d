package io.muster.it.operations;

import io.grpc.CallOptions;
import io.grpc.ClientCall;
import io.grpc.ManagedChannel;
import io.grpc.Metadata;
import io.grpc.stub.StreamObserver;
import io.muster.client.transport.Channels;
import io.muster.it.ProcessCluster;
import io.muster.metadata.record.LogCodec;
import io.muster.metadata.record.PeerVersion;
import io.muster.rpc.v1.Heartbeat;
import io.muster.rpc.v1.LeasePromise;
import io.muster.rpc.v1.LeaseRequest;
import io.muster.rpc.v1.LeaseServiceGrpc;
import io.muster.rpc.v1.Register;
import io.muster.rpc.v1.Registration;
import io.muster.rpc.v1.SessionDown;
import io.muster.rpc.v1.SessionServiceGrpc;
import io.muster.rpc.v1.SessionUp;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.Executors;
import java.util.concurrent.ScheduledExecutorService;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicLong;

/** Brokers that only register, send heartbeats and renew their leases at a sole voter: hundreds of real ones do not fit on a test machine. Thread-safe. */
final class Heartbeaters implements AutoCloseable {
    private static final int SESSIONS_PER_CONNECTION = 40;

    private final List<ManagedChannel> channels = new ArrayList<>();
    private final ScheduledExecutorService thread = Executors.newSingleThreadScheduledExecutor();
    private final AtomicLong committed = new AtomicLong();
    private volatile int silentFromId = Integer.MAX_VALUE;

    /** @param port where they say that they listen */
    Heartbeaters(String controller, int firstId, int count, int port) {
        for (int i = 0; i < count; i++) {
            if (i % SESSIONS_PER_CONNECTION == 0) {
                channels.add(Channels.plain().to(controller).build());
            }
            var unused = thread.scheduleWithFixedDelay(
                    new Beating(firstId + i, port, channels.get(channels.size() - 1)), i, 1000, TimeUnit.MILLISECONDS);
        }
    }

    void silenceFrom(int id) {
        silentFromId = id;
    }

    private final class Beating implements StreamObserver<SessionDown>, Runnable {
        private final int id;
        private final StreamObserver<SessionUp> up;
        private final ClientCall<LeaseRequest, LeasePromise> leases;
        private volatile long epoch;
        private long sequence;

        Beating(int id, int port, ManagedChannel channel) {
            this.id = id;
            Registration broker = Registration.newBuilder()
                    .setBrokerId(id)
                    .setIncarnation("process-" + id)
                    .setDirectoryId("disk-" + id)
                    .setHost("127.0." + (1 + id / 200) + "." + (1 + id % 200))
                    .setPort(port)
                    .setRack("zone-" + id % 3)
                    .setCapacity(100)
                    .setProtocol(PeerVersion.PROTOCOL)
                    .setMinFormatLevel(LogCodec.FIRST_LEVEL)
                    .setMaxFormatLevel(LogCodec.NEWEST_LEVEL)
                    .build();
            leases = channel.newCall(LeaseServiceGrpc.getRenewMethod(), CallOptions.DEFAULT);
            leases.start(new ClientCall.Listener<>() {}, new Metadata());
            leases.request(Integer.MAX_VALUE);
            up = SessionServiceGrpc.newStub(channel).session(this);
            up.onNext(SessionUp.newBuilder()
                    .setRegister(Register.newBuilder()
                            .setClusterId(ProcessCluster.CLUSTER_ID)
                            .setBroker(broker))
                    .build());
        }

        @Override
        public void run() {
            if (epoch != 0 && id < silentFromId) {
                Heartbeat beat = Heartbeat.newBuilder()
                        .setBrokerEpoch(epoch)
                        .setSequence(++sequence)
                        .setWantsUnfenced(true)
                        .setAppliedOffset(committed.get())
                        .build();
                up.onNext(SessionUp.newBuilder().setHeartbeat(beat).build());
                leases.sendMessage(LeaseRequest.newBuilder()
                        .setSequence(sequence)
                        .setBrokerId(id)
                        .setBrokerEpoch(epoch)
                        .setIncarnation("process-" + id)
                        .setLeaseAgeMs(0)
                        .build());
            }
        }

        @Override
        public void onNext(SessionDown message) {
            if (message.hasRegistered()) {
                epoch = message.getRegistered().getBrokerEpoch();
            }
            committed.accumulateAndGet(message.getRenewal().getCommittedOffset(), Math::max);
        }

        @Override
        public void onError(Throwable cause) {}

        @Override
        public void onCompleted() {}
    }

    @Override
    public void close() {
        thread.shutdownNow();
        channels.forEach(ManagedChannel::shutdownNow);
    }
}
