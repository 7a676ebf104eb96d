package io.muster.voter;

import static org.assertj.core.api.Assertions.assertThat;

import io.grpc.Channel;
import io.grpc.Context;
import io.grpc.stub.StreamObserver;
import io.muster.client.locate.NodeQuestions;
import io.muster.client.transport.Channels;
import io.muster.client.transport.OpenChannels;
import io.muster.config.Role;
import io.muster.config.Voter;
import io.muster.metadata.image.MetadataImage;
import io.muster.net.HostPort;
import io.muster.node.rpc.NodeService;
import io.muster.node.rpc.RpcServer;
import io.muster.quorum.VoterPosition;
import io.muster.quorum.admission.PeerLog;
import io.muster.quorum.admission.VoterClaim;
import io.muster.rpc.v1.DescribeNodeReply;
import io.muster.rpc.v1.DescribeNodeRequest;
import io.muster.rpc.v1.NodeServiceGrpc;
import io.muster.voter.peers.PeerDirectory;
import java.net.InetSocketAddress;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.function.Function;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;

class PeerLogsTest {
    private static final Function<HostPort, Optional<Channel>> NONE = server -> Optional.empty();

    private static final class PlainAsker implements PeerLogs.Asker {
        @Override
        public DescribeNodeRequest question(VoterClaim own, boolean takesPart) {
            return VoterClaims.question(own, takesPart, 0);
        }

        @Override
        public void learnHeaps(DescribeNodeReply reply) {}

        @Override
        public void onReply(HostPort server, Optional<DescribeNodeReply> reply) {}

        @Override
        public void onExitHeard(int voter) {}

        @Override
        public boolean isOwnSeatSilent() {
            return false;
        }

        @Override
        public int formatLevel() {
            return 0;
        }
    }

    private static PeerLogs logs(
            Channels channels,
            List<HostPort> servers,
            Function<HostPort, Optional<Channel>> open,
            Function<HostPort, Optional<Channel>> connect) {
        var peers = new PeerDirectory(
                server -> CompletableFuture.completedFuture(Optional.empty()),
                "ours",
                1,
                new PeerDirectory.Seeds(
                        new HostPort("127.0.0.1", 1),
                        servers,
                        Set.of(1, 2, 3),
                        voter -> Optional.empty(),
                        Stream::empty),
                Set::of,
                () -> MetadataImage.EMPTY);
        return new PeerLogs(new NodeQuestions(channels), peers, open, connect, new PlainAsker());
    }

    @Test
    void onlyAVoterThatHasAnsweredIsAskedOnTheOpenConnection() throws Exception {
        DescribeNodeReply reply = DescribeNodeReply.newBuilder()
                .setNodeId(2)
                .addRoles(Role.CONTROLLER.word())
                .build();
        var dialled = new AtomicInteger();
        Channels counted = Channels.plain().map(builder -> {
            dialled.incrementAndGet();
            return builder;
        });
        try (RpcServer server = RpcServer.open(
                        new InetSocketAddress("127.0.0.1", 0),
                        List.of(new NodeService(asked -> reply)),
                        builder -> {});
                var open = new OpenChannels(Channels.plain())) {
            var address = new HostPort("127.0.0.1", server.port());
            PeerLogs logs = logs(counted, List.of(address), at -> Optional.of(open.to(at)), NONE);
            VoterClaim own = new VoterClaim(1, "ours", "directory", 1, "run", VoterPosition.NONE, "1", 0, true);
            for (int i = 0; i < 3; i++) {
                logs.ask(new Voter(2, address), own, true).toCompletableFuture().get(30, TimeUnit.SECONDS);
            }
            assertThat(dialled).hasValue(1);

            logs.announceExit();
            logs.ask(new Voter(2, address), own, true).toCompletableFuture().get(30, TimeUnit.SECONDS);
            assertThat(dialled).hasValue(2);
        }
    }

    @Test
    void votersThatASurveyHasFoundAreAskedWithoutNewConnections() throws Exception {
        Map<Integer, HostPort> listeners = new ConcurrentHashMap<>();
        var dialled = new AtomicInteger();
        Channels counted = Channels.plain().map(builder -> {
            dialled.incrementAndGet();
            return builder;
        });
        try (RpcServer second = voter(2, listeners);
                RpcServer third = voter(3, listeners);
                var lasting = new OpenChannels(Channels.plain())) {
            List<HostPort> servers =
                    List.of(new HostPort("127.0.0.1", second.port()), new HostPort("127.0.0.1", third.port()));
            listeners.putAll(Map.of(2, servers.get(0), 3, servers.get(1)));
            PeerLogs logs = logs(counted, servers, NONE, at -> Optional.of(lasting.to(at)));

            assertThat(logs.everybody()).hasSize(2);
            assertThat(ask(logs, 2).nodeId()).isEqualTo(2);
            assertThat(ask(logs, 3).nodeId()).isEqualTo(3);
            assertThat(dialled).hasValue(2);

            // Like a load balancer, the address is not the listener of the node that answers.
            listeners.put(3, new HostPort("elsewhere", 1));
            assertThat(logs.everybodyEvenIfSlow().answers()).hasSize(2);
            assertThat(ask(logs, 3).nodeId()).isEqualTo(3);
            assertThat(dialled).hasValue(5);
        }
    }

    private static RpcServer voter(int id, Map<Integer, HostPort> listeners) {
        NodeService service = new NodeService(asked -> DescribeNodeReply.newBuilder()
                .setNodeId(id)
                .addRoles(Role.CONTROLLER.word())
                .setAdvertisedListener(String.valueOf(listeners.get(id)))
                .build());
        return RpcServer.open(new InetSocketAddress("127.0.0.1", 0), List.of(service), builder -> {});
    }

    private static PeerLog ask(PeerLogs logs, int voter) throws Exception {
        VoterClaim own = new VoterClaim(1, "ours", "directory", 1, "run", VoterPosition.NONE);
        return logs.ask(new Voter(voter, new HostPort("127.0.0.1", 1)), own, true)
                .toCompletableFuture()
                .get(30, TimeUnit.SECONDS);
    }

    @Test
    void closeEndsTheQuestionsToASilentVoter() throws Exception {
        var asked = new CompletableFuture<Context>();
        var silent = new NodeServiceGrpc.NodeServiceImplBase() {
            @Override
            public void describeNode(DescribeNodeRequest request, StreamObserver<DescribeNodeReply> reply) {
                asked.complete(Context.current());
            }
        };
        try (RpcServer server = RpcServer.open(new InetSocketAddress("127.0.0.1", 0), List.of(silent), builder -> {})) {
            var address = new HostPort("127.0.0.1", server.port());
            PeerLogs logs = logs(Channels.plain(), List.of(address), NONE, NONE);
            var answers = CompletableFuture.supplyAsync(logs::everybodyEvenIfSlow);
            Context question = asked.get(30, TimeUnit.SECONDS);

            logs.close();

            assertThat(answers.get(30, TimeUnit.SECONDS).answers()).isEmpty();
            assertThat(question.getDeadline().timeRemaining(TimeUnit.SECONDS)).isPositive();
        }
    }
}
