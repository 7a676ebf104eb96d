package io.muster.voter.rpc;

import static org.assertj.core.api.Assertions.assertThat;

import io.grpc.ManagedChannel;
import io.grpc.stub.ClientCallStreamObserver;
import io.grpc.stub.ClientResponseObserver;
import io.grpc.stub.StreamObserver;
import io.muster.controller.liveness.SessionEnd;
import io.muster.controller.rpc.session.SessionStream;
import io.muster.node.rpc.RpcServer;
import io.muster.rpc.v1.SessionDown;
import io.muster.rpc.v1.SessionServiceGrpc;
import io.muster.rpc.v1.SessionUp;
import io.muster.shaded.io.grpc.netty.NettyChannelBuilder;
import java.io.IOException;
import java.io.InputStream;
import java.io.OutputStream;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.net.ServerSocket;
import java.net.Socket;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;

/** How the real server sees a session end. */
@Timeout(60)
class SessionEndTest {
    private final CompletableFuture<SessionEnd> seen = new CompletableFuture<>();
    private final CompletableFuture<Void> heard = new CompletableFuture<>();
    private final CompletableFuture<StreamObserver<SessionDown>> answers = new CompletableFuture<>();
    private final List<Socket> sockets = new CopyOnWriteArrayList<>();
    private RpcServer server;
    private ServerSocket proxy;
    private ManagedChannel channel;
    private ClientCallStreamObserver<SessionUp> call;

    @BeforeEach
    @SuppressWarnings("NullAway.Init") // gRPC hands the call in before the stub returns
    void aSessionIsOpen() throws Exception {
        server = RpcServer.open(
                new InetSocketAddress(InetAddress.getLoopbackAddress(), 0),
                List.of(new SessionServiceGrpc.SessionServiceImplBase() {
                    @Override
                    public StreamObserver<SessionUp> session(StreamObserver<SessionDown> down) {
                        SessionStream stream = SessionStream.CURRENT.get();
                        answers.complete(down);
                        return new StreamObserver<>() {
                            @Override
                            public void onNext(SessionUp message) {
                                heard.complete(null);
                            }

                            @Override
                            public void onError(Throwable cause) {
                                seen.complete(stream.end());
                            }

                            @Override
                            public void onCompleted() {
                                seen.complete(SessionEnd.GOODBYE);
                            }
                        };
                    }
                }),
                ConnectionEnds::watch);
        proxy = new ServerSocket(0, 5, InetAddress.getLoopbackAddress());
        start(this::relay);
        channel = NettyChannelBuilder.forAddress("127.0.0.1", proxy.getLocalPort())
                .usePlaintext()
                .build();
        SessionServiceGrpc.newStub(channel).session(new ClientResponseObserver<SessionUp, SessionDown>() {
            @Override
            public void beforeStart(ClientCallStreamObserver<SessionUp> requests) {
                call = requests;
            }

            @Override
            public void onNext(SessionDown message) {}

            @Override
            public void onError(Throwable failure) {}

            @Override
            public void onCompleted() {}
        });
        call.onNext(SessionUp.getDefaultInstance());
        heard.get(30, TimeUnit.SECONDS);
    }

    @AfterEach
    void close() throws IOException {
        channel.shutdownNow();
        server.close();
        proxy.close();
        for (Socket socket : sockets) {
            socket.close();
        }
    }

    private void relay() {
        try {
            Socket client = proxy.accept();
            Socket behind = new Socket(InetAddress.getLoopbackAddress(), server.port());
            sockets.addAll(List.of(behind, client));
            start(() -> pump(client, behind));
            start(() -> pump(behind, client));
        } catch (IOException closed) {
            // the test is over
        }
    }

    private static void pump(Socket from, Socket to) {
        byte[] bytes = new byte[4096];
        try (from;
                to) {
            InputStream in = from.getInputStream();
            OutputStream out = to.getOutputStream();
            for (int n = in.read(bytes); n >= 0; n = in.read(bytes)) {
                out.write(bytes, 0, n);
            }
        } catch (IOException closed) {
            // the other side is told by the closing
        }
    }

    private static void start(Runnable task) {
        Thread thread = new Thread(task, "relay");
        thread.setDaemon(true);
        thread.start();
    }

    private SessionEnd seen() throws Exception {
        return seen.get(30, TimeUnit.SECONDS);
    }

    @Test
    void aKernelThatClosesTheConnectionOfADeadProcessIsAPeersEnd() throws Exception {
        sockets.get(0).close();
        assertThat(seen()).isEqualTo(SessionEnd.BY_PEER);
    }

    @Test
    void aResetIsNotTakenForAFin() throws Exception {
        sockets.get(0).setSoLinger(true, 0);
        sockets.get(0).close();
        assertThat(seen()).isEqualTo(SessionEnd.RESET);
    }

    @Test
    void aCancelledStreamIsAGoodbye() throws Exception {
        call.cancel("test", null);
        assertThat(seen()).isEqualTo(SessionEnd.GOODBYE);
    }

    @Test
    void aLivingProcessThatClosesAtOnceSaysGoodbyeFirst() throws Exception {
        channel.shutdownNow();
        assertThat(seen()).isEqualTo(SessionEnd.GOODBYE);
    }

    @Test
    void aCompletedStreamIsAGoodbye() throws Exception {
        call.onCompleted();
        channel.shutdown();
        assertThat(seen()).isEqualTo(SessionEnd.GOODBYE);
    }

    @Test
    void aServerThatClosesEndsItItself() throws Exception {
        start(server::close);
        assertThat(seen()).isIn(SessionEnd.BY_THIS_NODE, SessionEnd.GOODBYE);
    }
}
