package io.muster.agent.rpc;

import static org.assertj.core.api.Assertions.assertThat;

import io.grpc.ManagedChannelBuilder;
import io.grpc.Server;
import io.grpc.inprocess.InProcessChannelBuilder;
import io.grpc.inprocess.InProcessServerBuilder;
import io.grpc.stub.ServerCallStreamObserver;
import io.grpc.stub.StreamObserver;
import io.muster.client.locate.VoterView;
import io.muster.client.transport.Channels;
import io.muster.client.transport.DirectChannel;
import io.muster.rpc.v1.ControllerNotice;
import io.muster.rpc.v1.LeasePromise;
import io.muster.rpc.v1.LeaseRequest;
import io.muster.rpc.v1.LeaseServiceGrpc;
import io.muster.rpc.v1.SessionServiceGrpc;
import io.muster.rpc.v1.WatchControllerRequest;
import java.io.IOException;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Queue;
import java.util.Set;
import java.util.TreeMap;
import java.util.UUID;
import java.util.function.Supplier;
import java.util.stream.IntStream;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;

/** The voters run on the test's thread, and time is counted in ticks of 200 ms. */
class VoterConnectionsTest {
    private static final Map<Integer, String> ABC = Map.of(1, "a:1", 2, "b:1", 3, "c:1");

    private final ReconnectThrottle throttle = new ReconnectThrottle();
    private final List<VoterConnections> neighbours = new ArrayList<>();
    private final String prefix = UUID.randomUUID().toString();
    private final List<Voter> started = new ArrayList<>();
    private final Map<String, Supplier<String>> names = new HashMap<>();
    private final List<String> dialled = new ArrayList<>();
    private final List<String> announced = new ArrayList<>();
    private final List<LeasePromise> answers = new ArrayList<>();
    private Runnable reloadCertificates = () -> {};
    private long nowNs;
    private long sequence;
    private @Nullable OwnVoter ownVoter;
    private boolean hasNews;
    private VoterConnections broker = broker("a:1", "b:1", "c:1");

    private VoterConnections broker(String... bootstrap) {
        Channels channels = new Channels() {
            @Override
            public ManagedChannelBuilder<?> to(String endpoint) {
                dialled.add(endpoint);
                return InProcessChannelBuilder.forName(
                        prefix + names.getOrDefault(endpoint, () -> endpoint).get());
            }

            @Override
            public Runnable onChange(Runnable renewal) {
                reloadCertificates = renewal;
                return () -> {};
            }
        };
        VoterConnections made = new VoterConnections(
                channels,
                ownVoter,
                throttle,
                WatchControllerRequest.newBuilder().setClusterId("ours").build(),
                new KnownVoters(new VoterView(List.of(bootstrap)), () -> 1),
                (endpoint, epoch) -> announced.add(endpoint + " " + epoch),
                answers::add);
        made.onNews(() -> hasNews = true);
        return made;
    }

    private final class Voter implements SessionServiceGrpc.AsyncService, LeaseServiceGrpc.AsyncService {
        final int id;
        final Server server;
        final List<StreamObserver<ControllerNotice>> watches = new ArrayList<>();
        final List<StreamObserver<LeasePromise>> streams = new ArrayList<>();
        final Set<StreamObserver<LeasePromise>> dropped = new HashSet<>();
        final Queue<Map.Entry<Long, Runnable>> delayed = new ArrayDeque<>();
        ControllerNotice notice = ControllerNotice.getDefaultInstance();
        String clusterId = "ours";
        boolean isOld;
        long latencyMs;

        Voter(String endpoint, int id, Map<Integer, String> known) throws IOException {
            this.id = id;
            server = InProcessServerBuilder.forName(prefix + endpoint)
                    .directExecutor()
                    .addService(SessionServiceGrpc.bindService(this))
                    .addService(LeaseServiceGrpc.bindService(this))
                    .build()
                    .start();
            announce(0, known);
            started.add(this);
        }

        void announce(long epoch, Map<Integer, String> known) {
            notice = ControllerNotice.newBuilder()
                    .setVoterId(id)
                    .setControllerEpoch(epoch)
                    .putAllVoters(known)
                    .build();
            watches.forEach(watch -> watch.onNext(notice));
        }

        @Override
        public void watchController(WatchControllerRequest request, StreamObserver<ControllerNotice> notices) {
            watches.add(notices);
            ((ServerCallStreamObserver<ControllerNotice>) notices).setOnCancelHandler(() -> watches.remove(notices));
            notices.onNext(notice);
        }

        @Override
        public StreamObserver<LeaseRequest> renew(StreamObserver<LeasePromise> down) {
            if (isOld) {
                return LeaseServiceGrpc.AsyncService.super.renew(down);
            }
            streams.add(down);
            ((ServerCallStreamObserver<LeasePromise>) down).setOnCancelHandler(() -> streams.remove(down));
            send(down, LeasePromise.newBuilder().setClusterId(clusterId).setVoterId(id));
            return new StreamObserver<>() {
                @Override
                public void onNext(LeaseRequest request) {
                    send(
                            down,
                            LeasePromise.newBuilder()
                                    .setSequence(request.getSequence())
                                    .setLeaseMs(1_740)
                                    .setRaftId(Integer.toString(id)));
                }

                @Override
                public void onError(Throwable cause) {}

                @Override
                public void onCompleted() {}
            };
        }

        void send(StreamObserver<LeasePromise> down, LeasePromise.Builder answer) {
            if (!dropped.contains(down)) {
                delayed.add(Map.entry(nowNs + latencyMs * 1_000_000, () -> down.onNext(answer.build())));
                deliver();
            }
        }

        void deliver() {
            while (!delayed.isEmpty() && delayed.element().getKey() <= nowNs) {
                delayed.remove().getValue().run();
            }
        }
    }

    @AfterEach
    void closingEndsEveryStream() {
        broker.close();
        neighbours.forEach(VoterConnections::close);
        started.forEach(voter -> {
            assertThat(voter.watches.size() + voter.streams.size()).isZero();
            voter.server.shutdownNow();
        });
    }

    private void startThree() throws IOException {
        for (Map.Entry<Integer, String> voter : new TreeMap<>(ABC).entrySet()) {
            var unused = new Voter(voter.getValue(), voter.getKey(), ABC);
        }
        pass(1_000);
        assertThat(request()).containsExactly("1", "2", "3");
        dialled.clear();
    }

    private void pass(long ms) {
        for (long passed = 0; passed < ms; passed += 200) {
            nowNs += 200_000_000;
            started.forEach(Voter::deliver);
            if (hasNews || !broker.isIdle()) { // as the session's timer does
                hasNews = false;
                broker.maintain(nowNs);
            }
            neighbours.forEach(member -> member.maintain(nowNs));
        }
    }

    /** Returns the voters that answer immediately. */
    private List<String> request() {
        broker.requestLease(LeaseRequest.newBuilder().setSequence(++sequence).build());
        return answered();
    }

    private List<String> answered() {
        return answers.stream()
                .filter(answer -> answer.getSequence() == sequence)
                .map(LeasePromise::getRaftId)
                .distinct()
                .sorted()
                .toList();
    }

    @Test
    void theOwnVoterIsCalledDirectlyOnceItHasAnswered() throws IOException {
        Voter own = new Voter("own:1", 0, Map.of());
        Voter direct = new Voter("unused:1", 0, Map.of());
        Queue<Runnable> loop = new ArrayDeque<>();
        ownVoter = new OwnVoter(new DirectChannel(LeaseServiceGrpc.bindService(direct), loop::add));
        broker = broker("own:1", "a:1");
        var unused = new Voter("a:1", 1, Map.of());
        for (int i = 0; i < 15; i++) {
            pass(200);
            runAll(loop);
        }
        assertThat(own.streams).isEmpty();
        assertThat(own.watches).as("proof of death needs this connection").hasSize(1);

        assertThat(request()).as("no answer inside the request").containsExactly("1");
        runAll(loop);
        assertThat(answered()).containsExactly("0", "1");

        broker.close();
        runAll(loop);
    }

    private static void runAll(Queue<Runnable> loop) {
        while (!loop.isEmpty()) {
            loop.remove().run();
        }
    }

    @Test
    void itNeedsMaintenanceOnlyAfterNewsOrWhileAnAnswerIsOutstanding() throws IOException {
        assertThat(broker.isIdle()).isFalse();
        startThree();
        var unused = request();
        assertThat(broker.isIdle()).isTrue();
        assertThat(hasNews).isFalse();

        started.get(0).announce(7, ABC);
        assertThat(hasNews).isTrue();
        pass(200);
        reloadCertificates.run();
        assertThat(hasNews).isTrue();
        pass(200);
        assertThat(broker.isIdle()).isFalse();
        pass(3_000);
        assertThat(broker.isIdle()).isTrue();

        started.get(1).dropped.addAll(started.get(1).streams);
        assertThat(request()).containsExactly("1", "3");
        assertThat(broker.isIdle()).isFalse();

        hasNews = false;
        started.get(2).server.shutdownNow();
        assertThat(hasNews).isTrue();
    }

    @Test
    void oneBootstrapAddressLeadsToEveryVoterOnce() throws IOException {
        names.put("alias:1", () -> "a:1");
        broker = broker("alias:1");
        startThree();
        started.get(2).announce(7, ABC);

        assertThat(announced).containsExactly("c:1 7");
        assertThat(started).allMatch(voter -> voter.watches.size() == 1 && voter.streams.size() == 1);
    }

    @Test
    void aNameMayLeadEachConnectionToAnotherVoter() throws IOException {
        names.put("all:1", () -> dialled.size() % 2 == 0 ? "a:1" : "b:1");
        broker = broker("all:1");
        startThree();

        assertThat(started).allMatch(voter -> voter.watches.size() == 1 && voter.streams.size() == 1);
    }

    @Test
    void newVotersAreKeptThroughAnOutageAndAStaleNotice() throws IOException {
        broker = broker("a:1");
        startThree();
        Voter added = new Voter("d:1", 4, Map.of(4, "d:1"));
        started.get(1).announce(2, Map.of(4, "d:1"));
        pass(600);
        added.announce(3, Map.of(4, "d:1"));
        started.forEach(voter -> voter.server.shutdownNow());
        var unusedStale = new Voter("a:1", 1, Map.of(1, "a:1"));
        pass(32_000);

        new Voter("d:1", 4, Map.of()).announce(4, Map.of(4, "d:1"));
        pass(1_000);
        assertThat(request()).contains("4");

        pass(32_000);
        dialled.clear();
        pass(2_000);
        assertThat(dialled).as("the removed voters are forgotten").isEmpty();
    }

    @Test
    void aVoterThatIsBackGetsTheNewestRequestWithinASecond() throws IOException {
        startThree();
        started.get(0).server.shutdownNow();
        pass(10_000);
        assertThat(dialled).as("only one stream polls").hasSizeLessThan(22);
        assertThat(request()).containsExactly("2", "3");

        Voter back = new Voter("a:1", 1, ABC);
        pass(1_000);
        assertThat(answered()).contains("1");
        pass(200);
        assertThat(back.watches).hasSize(1);
    }

    @Test
    void aVoterThatStartsLateIsWatchedWithoutABackoffOnRequest() throws IOException {
        pass(10_000);
        Voter late = new Voter("a:1", 1, ABC);
        late.announce(1, ABC);

        broker.retryNow();
        broker.maintain(nowNs);

        assertThat(announced).containsExactly("a:1 1");
        assertThat(late.streams).hasSize(1);
    }

    @Test
    void membersOfOneJvmShareTheirPollsAndAllReturnTogether() throws IOException {
        broker = broker("a:1");
        IntStream.range(1, 40).forEach(i -> neighbours.add(broker("a:1")));
        pass(200);
        dialled.clear();
        pass(3_000);
        assertThat(dialled).hasSizeLessThanOrEqualTo(16 + 30);

        Voter back = new Voter("a:1", 1, Map.of());
        pass(1_000);

        assertThat(back.streams).hasSize(40);
    }

    @Test
    void anUpgradeEndsTheLongBackoffOfAnOldVoter() throws IOException {
        broker = broker("a:1");
        Voter old = new Voter("a:1", 1, Map.of());
        old.isOld = true;
        pass(30_000);
        assertThat(dialled).hasSizeLessThan(12);

        old.server.shutdownNow();
        var unused = new Voter("a:1", 1, Map.of());
        pass(400);

        assertThat(request()).containsExactly("1");
    }

    @Test
    void streamsThatAllFallSilentAreReplacedWithinTheLease() throws IOException {
        startThree();
        started.forEach(voter -> voter.dropped.addAll(voter.streams));
        assertThat(request()).isEmpty();

        pass(1_000);

        assertThat(answered()).hasSizeGreaterThanOrEqualTo(2);
        pass(2_200);
        assertThat(request()).hasSize(3);
        assertThat(started).allMatch(voter -> voter.streams.size() == 1);
    }

    @Test
    void aPauseOfOneVoterOrOfTheBrokerReplacesNothing() throws IOException {
        startThree();
        started.get(0).latencyMs = 1_800;
        request();
        pass(2_000);
        started.forEach(voter -> voter.latencyMs = 5_000);
        request();
        broker.maintain(nowNs += 5_000_000_000L);
        pass(1_000);

        assertThat(answered()).hasSize(3);
        assertThat(dialled).isEmpty();
    }

    @Test
    void slowVotersLoseNoAnswerAndGetOneNewConnection() throws IOException {
        startThree();
        started.forEach(voter -> voter.latencyMs = 1_400);
        for (int i = 0; i < 20; i++) {
            request();
            pass(1_400);
            assertThat(answered()).hasSize(3);
        }
        assertThat(dialled).hasSize(3);
    }

    @Test
    void newCertificatesReplaceTheLeaseStreamsWithoutAGap() throws IOException {
        startThree();
        reloadCertificates.run();
        for (int i = 0; i < 12; i++) {
            pass(200);
            assertThat(request()).hasSize(3);
        }
        assertThat(dialled).containsExactlyInAnyOrderElementsOf(ABC.values());
        assertThat(started).allMatch(voter -> voter.streams.size() == 1);
    }

    @Test
    void aVoterOfAnotherClusterHidesNoVoterWithItsId() throws IOException {
        broker = broker("reused:1", "b:1");
        new Voter("reused:1", 1, Map.of()).clusterId = "theirs";
        startThree();

        assertThat(started.get(1).streams).hasSize(1);
    }
}
