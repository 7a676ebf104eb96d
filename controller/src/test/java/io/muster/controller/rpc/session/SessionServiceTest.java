package io.muster.controller.rpc.session;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import io.grpc.stub.ServerCallStreamObserver;
import io.grpc.stub.StreamObserver;
import io.muster.controller.Rig;
import io.muster.controller.rpc.LocalVoter;
import io.muster.log.v1.BrokerState;
import io.muster.metadata.record.LogCodec;
import io.muster.rpc.v1.Heartbeat;
import io.muster.rpc.v1.RefusalCode;
import io.muster.rpc.v1.Register;
import io.muster.rpc.v1.Registration;
import io.muster.rpc.v1.SessionDown;
import io.muster.rpc.v1.SessionServiceGrpc;
import io.muster.rpc.v1.SessionUp;
import java.io.IOException;
import java.util.List;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.atomic.AtomicLong;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

class SessionServiceTest {
    private LocalVoter voter;
    private final List<SessionDown> heard = new CopyOnWriteArrayList<>();
    private volatile boolean ended;

    @BeforeEach
    void start() throws IOException {
        voter = new LocalVoter(1_000_000);
    }

    @AfterEach
    void stop() {
        voter.close();
    }

    @Test
    void registerHeartbeatUnfence() {
        voter.on(() -> voter.rig.lead());
        StreamObserver<SessionUp> up = open();
        up.onNext(register(Rig.CLUSTER));
        await().until(() -> heard.size() == 1);
        long epoch = heard.get(0).getRegistered().getBrokerEpoch();
        AtomicLong sequence = new AtomicLong();
        // The first heartbeat may be answered before the broker is unfenced; a broker goes on sending.
        await().until(() -> {
            up.onNext(heartbeat(sequence.incrementAndGet(), epoch));
            return heard.stream().anyMatch(m -> m.getRenewal().getState() == BrokerState.UNFENCED);
        });

        assertThat(heard.get(heard.size() - 1).getRenewal().getState()).isEqualTo(BrokerState.UNFENCED);
        assertThat(voter.rig.brokerState(7).isUnfenced()).isTrue();
        up.onCompleted();
        await().until(() -> ended);
    }

    @Test
    void whoDoesNotLeadRefusesAndClosesTheStream() {
        open().onNext(register(Rig.CLUSTER));
        await().until(() -> ended);

        assertThat(heard)
                .singleElement()
                .satisfies(m -> assertThat(m.getRefused().getCode()).isEqualTo(RefusalCode.NOT_CONTROLLER));
    }

    @Test
    void anotherClusterIsRefused() {
        voter.on(() -> voter.rig.lead());
        open().onNext(register("other"));
        await().until(() -> ended);

        assertThat(heard.get(0).getRefused().getCode()).isEqualTo(RefusalCode.WRONG_CLUSTER);
        assertThat(heard.get(0).getRefused().getMessage()).contains("bootstrap.servers");
    }

    @Test
    void aBrokerThatCannotReadTheLogIsToldSo() {
        voter.on(() -> voter.rig.lead());
        Register register = register(Rig.CLUSTER).getRegister();
        Registration older = register.getBroker().toBuilder()
                .setMinFormatLevel(LogCodec.NEWEST_LEVEL + 1)
                .setMaxFormatLevel(LogCodec.NEWEST_LEVEL + 1)
                .build();
        open().onNext(SessionUp.newBuilder()
                .setRegister(register.toBuilder().setBroker(older))
                .build());
        await().until(() -> ended);

        assertThat(heard.get(0).getRefused().getCode()).isEqualTo(RefusalCode.UNSUPPORTED_VERSION);
        assertThat(heard.get(0).getRefused().getMessage()).contains("run a compatible version");
    }

    @Test
    void aHeartbeatBeforeTheRegistrationIsRefused() {
        voter.on(() -> voter.rig.lead());
        open().onNext(heartbeat(1, 0));
        await().until(() -> ended);

        assertThat(heard.get(0).getRefused().getCode()).isEqualTo(RefusalCode.BAD_REQUEST);
    }

    private StreamObserver<SessionUp> open() {
        return SessionServiceGrpc.newStub(voter.channel).session(new StreamObserver<>() {
            @Override
            public void onNext(SessionDown message) {
                heard.add(message);
            }

            @Override
            public void onError(Throwable cause) {
                ended = true;
            }

            @Override
            public void onCompleted() {
                ended = true;
            }
        });
    }

    private static SessionUp register(String cluster) {
        return SessionUp.newBuilder()
                .setRegister(Register.newBuilder().setClusterId(cluster).setBroker(Rig.broker(7, "i7")))
                .build();
    }

    private SessionUp heartbeat(long sequence, long epoch) {
        return SessionUp.newBuilder()
                .setHeartbeat(Heartbeat.newBuilder()
                        .setSequence(sequence)
                        .setBrokerEpoch(epoch)
                        .setWantsUnfenced(true)
                        .setAppliedOffset(voter.rig.log.image().nextOffset()))
                .build();
    }

    @Test
    void aStreamThatIsNotReadDropsOnlyRenewalsThatAreRepeated() {
        try (Rig rig = new Rig().lead()) {
            StreamObserver<SessionUp> up =
                    new SessionService(rig.controller, () -> rig.nowNs, register -> {}).session(new Unread());
            up.onNext(register(Rig.CLUSTER));
            rig.settle();
            for (int sequence = 1; sequence <= 3; sequence++) {
                up.onNext(heartbeat(sequence, heard.get(0).getRegistered().getBrokerEpoch()));
                rig.pass(500);
            }
            assertThat(heard)
                    .filteredOn(SessionDown::hasRenewal)
                    .singleElement()
                    .matches(message -> message.getRenewal().hasControllerFailures());
        }
    }

    private final class Unread extends ServerCallStreamObserver<SessionDown> {
        @Override
        public boolean isReady() {
            return false;
        }

        @Override
        public boolean isCancelled() {
            return false;
        }

        @Override
        public void onNext(SessionDown message) {
            heard.add(message);
        }

        @Override
        public void onError(Throwable cause) {}

        @Override
        public void onCompleted() {}

        @Override
        public void setOnCancelHandler(Runnable handler) {}

        @Override
        public void setOnReadyHandler(Runnable handler) {}

        @Override
        public void setCompression(String compression) {}

        @Override
        public void setMessageCompression(boolean isOn) {}

        @Override
        public void disableAutoRequest() {}

        @Override
        public void disableAutoInboundFlowControl() {}

        @Override
        public void request(int count) {}
    }
}
