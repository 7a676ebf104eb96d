package io.muster.agent.rpc;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import io.grpc.ConnectivityState;
import io.grpc.ManagedChannel;
import io.grpc.stub.ServerCallStreamObserver;
import io.grpc.stub.StreamObserver;
import io.muster.agent.script.Voters;
import io.muster.rpc.v1.ControllerNotice;
import io.muster.rpc.v1.SessionServiceGrpc;
import io.muster.rpc.v1.WatchControllerRequest;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.concurrent.Callable;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.concurrent.atomic.AtomicLong;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.Test;

class ControllerWatchTest {
    private static final long SECOND = 1_000_000_000;

    private final List<String> announced = new CopyOnWriteArrayList<>();
    private final AtomicLong nowNs = new AtomicLong();

    @AutoClose
    private final Voters voters = new Voters();

    @AutoClose
    private final ControllerWatch watch = new ControllerWatch(
            voters,
            WatchControllerRequest.getDefaultInstance(),
            List.of("a:1", "b:1"),
            (endpoint, epoch) -> announced.add(endpoint + " " + epoch));

    private final class Voter extends SessionServiceGrpc.SessionServiceImplBase {
        final AtomicInteger open = new AtomicInteger();
        private final ControllerNotice notice;
        volatile @Nullable StreamObserver<ControllerNotice> last;

        Voter(String endpoint, int id, long epoch, Map<Integer, String> known) {
            notice = ControllerNotice.newBuilder()
                    .setVoterId(id)
                    .setControllerEpoch(epoch)
                    .putAllVoters(known)
                    .build();
            voters.start(endpoint, this);
        }

        @Override
        public void watchController(WatchControllerRequest request, StreamObserver<ControllerNotice> notices) {
            open.incrementAndGet();
            ((ServerCallStreamObserver<ControllerNotice>) notices).setOnCancelHandler(open::decrementAndGet);
            notices.onNext(notice);
            last = notices;
        }
    }

    private void maintainUntil(Callable<Boolean> condition) {
        await().until(() -> {
            watch.maintain(nowNs.addAndGet(SECOND));
            return condition.call();
        });
    }

    @Test
    void aVoterThatWasDownIsWatchedWhenItIsBack() {
        Voter follower = new Voter("a:1", 1, 0, Map.of());
        maintainUntil(() -> follower.open.get() == 1);

        Voter controller = new Voter("b:1", 2, 5, Map.of());
        maintainUntil(() -> !announced.isEmpty());

        assertThat(announced).containsExactly("b:1 5");
        watch.close();
        await().until(() -> follower.open.get() + controller.open.get() == 0);
    }

    @Test
    void aSessionWithANewControllerTakesOverTheConnectionOfItsWatch() {
        Voter elected = new Voter("a:1", 1, 0, Map.of());
        maintainUntil(() -> elected.last != null);
        long beforeNs = System.nanoTime();
        Objects.requireNonNull(elected.last)
                .onNext(ControllerNotice.newBuilder().setControllerEpoch(2).build());
        await().until(() -> !announced.isEmpty());

        ManagedChannel channel = watch.channelForSession("a:1", beforeNs);
        nowNs.set(beforeNs);

        assertThat(channel.getState(false)).isEqualTo(ConnectivityState.READY);
        await().until(() -> elected.open.get() == 0);
        maintainUntil(() -> elected.open.get() == 1);
        assertThat(channel.isShutdown()).isFalse();
        channel.shutdownNow();
    }

    @Test
    void inALargeClusterALostVoterIsNotCalledAgainDuringTheFailover() {
        Voter voter = new Voter("a:1", 1, 0, Map.of());
        watch.crowd(2);
        maintainUntil(() -> voter.last != null);
        Objects.requireNonNull(voter.last).onCompleted();
        long lostNs = nowNs.addAndGet(100 * SECOND);

        await().until(() -> {
            watch.maintain(nowNs.addAndGet(SECOND / 4));
            return voter.open.get() == 2;
        });

        assertThat(nowNs.get() - lostNs).isGreaterThan(2 * SECOND);
    }

    @Test
    void votersBeyondTheBootstrapServersAreWatchedAndNoneTwice() {
        Map<Integer, String> known = Map.of(1, "alias-of-a:1", 3, "c:1");
        Voter alias = new Voter("alias-of-a:1", 1, 0, known);
        Voter first = new Voter("a:1", 1, 0, known);
        Voter added = new Voter("c:1", 3, 7, known);

        maintainUntil(() -> announced.contains("c:1 7"));

        assertThat(List.of(first.open.get(), alias.open.get(), added.open.get()))
                .containsExactly(1, 0, 1);
    }
}
