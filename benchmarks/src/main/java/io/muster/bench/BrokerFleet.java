package io.muster.bench;

import io.grpc.CallOptions;
import io.grpc.ClientCall;
import io.grpc.ManagedChannel;
import io.grpc.Metadata;
import io.grpc.Status;
import io.grpc.netty.shaded.io.grpc.netty.NettyChannelBuilder;
import io.grpc.stub.StreamObserver;
import io.muster.rpc.v1.Heartbeat;
import io.muster.rpc.v1.LeasePromise;
import io.muster.rpc.v1.LeaseRenewal;
import io.muster.rpc.v1.LeaseRequest;
import io.muster.rpc.v1.LeaseServiceGrpc;
import io.muster.rpc.v1.Register;
import io.muster.rpc.v1.SessionDown;
import io.muster.rpc.v1.SessionServiceGrpc;
import io.muster.rpc.v1.SessionUp;
import java.util.ArrayList;
import java.util.List;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.concurrent.atomic.AtomicLong;
import java.util.concurrent.locks.LockSupport;

/** Many brokers that only send heartbeats and lease requests, each over its own connections, in one JVM. */
public final class BrokerFleet {
    /** Printed when every broker is unfenced and has a lease. */
    static final String READY = "ready";

    private static final long INTERVAL_NS = 500_000_000;

    private final AtomicLong committedOffset = new AtomicLong();
    private final AtomicInteger leased = new AtomicInteger();
    private final List<Member> members = new ArrayList<>();

    private final String clusterId;

    private BrokerFleet(List<String> ports, int brokers, String clusterId) {
        this.clusterId = clusterId;
        for (int id = 1; id <= brokers; id++) {
            members.add(new Member(id, ports));
        }
    }

    /** Arguments: ports of the voters with commas (the controller first), number of brokers, cluster id. Runs until it is killed. */
    public static void main(String[] args) {
        Quiet.logs();
        new BrokerFleet(List.of(args[0].split(",", -1)), Integer.parseInt(args[1]), args[2]).beat();
    }

    /** Heartbeats are spread over the interval, as those of brokers that know nothing of each other. */
    private void beat() {
        boolean ready = false;
        long dueNs = System.nanoTime();
        while (true) {
            for (Member member : members) {
                dueNs += INTERVAL_NS / members.size();
                LockSupport.parkNanos(dueNs - System.nanoTime());
                member.beat();
            }
            if (!ready && leased.get() == members.size() * Voters.COUNT) {
                ready = true;
                System.out.println(READY);
                System.out.flush();
            }
        }
    }

    /** With a fixed window, like the connections of a real broker. */
    private static ManagedChannel connect(String port) {
        return NettyChannelBuilder.forAddress("127.0.0.1", Integer.parseInt(port))
                .usePlaintext()
                .directExecutor()
                .flowControlWindow(NettyChannelBuilder.DEFAULT_FLOW_CONTROL_WINDOW)
                .build();
    }

    /** One broker. */
    private final class Member implements StreamObserver<SessionDown> {
        private final StreamObserver<SessionUp> up;
        private volatile long epoch;
        private final List<ClientCall<LeaseRequest, LeasePromise>> leases = new ArrayList<>();
        private final Set<String> promising = ConcurrentHashMap.newKeySet();
        private final LeaseRequest.Builder request;
        private long sequence;

        Member(int id, List<String> ports) {
            request = LeaseRequest.newBuilder()
                    .setBrokerId(id)
                    .setIncarnation(SampleCluster.registering(id).getIncarnation())
                    .setLeaseAgeMs(INTERVAL_NS / 1_000_000);
            ports.forEach(this::openLeaseStream);
            up = SessionServiceGrpc.newStub(connect(ports.get(0))).session(this);
            up.onNext(SessionUp.newBuilder()
                    .setRegister(Register.newBuilder().setClusterId(clusterId).setBroker(SampleCluster.registering(id)))
                    .build());
        }

        private void openLeaseStream(String port) {
            ClientCall<LeaseRequest, LeasePromise> call =
                    connect(port).newCall(LeaseServiceGrpc.getRenewMethod(), CallOptions.DEFAULT);
            call.start(
                    new ClientCall.Listener<>() {
                        @Override
                        public void onMessage(LeasePromise answer) {
                            if (answer.getLeaseMs() > 0 && promising.add(port)) {
                                leased.incrementAndGet();
                            }
                        }

                        @Override
                        public void onClose(Status status, Metadata trailers) {
                            onError(status.asException());
                        }
                    },
                    new Metadata());
            call.request(Integer.MAX_VALUE);
            leases.add(call);
        }

        void beat() {
            if (epoch == 0) {
                return;
            }
            up.onNext(SessionUp.newBuilder()
                    .setHeartbeat(Heartbeat.newBuilder()
                            .setSequence(++sequence)
                            .setBrokerEpoch(epoch)
                            .setAppliedOffset(committedOffset.get())
                            .setWantsUnfenced(true))
                    .build());
            LeaseRequest next =
                    request.setSequence(sequence).setBrokerEpoch(epoch).build();
            leases.forEach(call -> call.sendMessage(next));
        }

        @Override
        public void onNext(SessionDown message) {
            switch (message.getMessageCase()) {
                case REGISTERED -> epoch = message.getRegistered().getBrokerEpoch();
                case RENEWAL -> renewed(message.getRenewal());
                default -> onError(new IllegalStateException(message.toString()));
            }
        }

        private void renewed(LeaseRenewal renewal) {
            committedOffset.accumulateAndGet(renewal.getCommittedOffset(), Math::max);
        }

        @Override
        public void onError(Throwable cause) {
            System.out.println("a session ended: " + cause);
            System.exit(1);
        }

        @Override
        public void onCompleted() {
            onError(new IllegalStateException("the controller closed a session"));
        }
    }
}
