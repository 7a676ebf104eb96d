package io.muster.it.faults;

import io.muster.task.Threads;
import java.io.IOException;
import java.net.InetAddress;
import java.net.ServerSocket;
import java.net.Socket;
import java.util.List;
import java.util.concurrent.CopyOnWriteArrayList;

/** A TCP proxy on loopback. When it exits, its peers see what they would see of a dead process. Thread-safe. */
final class TcpProxy implements AutoCloseable {
    private final ServerSocket listener = new ServerSocket(0, 0, InetAddress.getByName("127.0.0.1"));
    private final List<Socket> sockets = new CopyOnWriteArrayList<>();

    TcpProxy() throws IOException {}

    String endpoint() {
        return "127.0.0.1:" + listener.getLocalPort();
    }

    void forwardTo(int port) {
        Threads.daemon("proxy", () -> {
                    while (!listener.isClosed()) {
                        try {
                            Socket client = listener.accept();
                            sockets.add(client);
                            Threads.daemon("proxy-up", () -> serve(client, port))
                                    .start();
                        } catch (IOException e) {
                            // The proxy has exited.
                        }
                    }
                })
                .start();
    }

    private void serve(Socket client, int port) {
        try (client;
                Socket server = new Socket(listener.getInetAddress(), port)) {
            sockets.add(server);
            Threads.daemon("proxy-down", () -> copy(server, client)).start();
            copy(client, server);
        } catch (IOException e) {
            // The target does not listen yet.
        }
    }

    private static void copy(Socket from, Socket to) {
        try (to) {
            to.setTcpNoDelay(true);
            from.getInputStream().transferTo(to.getOutputStream());
        } catch (IOException e) {
            // One side has closed its connection.
        }
    }

    void exit() throws IOException {
        listener.close();
        for (Socket socket : sockets) {
            socket.close();
        }
    }

    @Override
    public void close() throws IOException {
        exit();
    }
}
