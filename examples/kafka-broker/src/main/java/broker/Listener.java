package broker;

import java.io.BufferedInputStream;
import java.io.DataInputStream;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.net.InetAddress;
import java.net.ServerSocket;
import java.net.Socket;
import java.nio.ByteBuffer;
import java.util.Optional;

/** Reads Kafka's size-delimited requests, with a thread for each connection. As in Kafka, it handles one at a time. */
final class Listener {
    static final String HOST = "127.0.0.1";
    private static final int REQUEST_BYTES_MAX = 8 << 20;

    private Listener() {}

    static void start(int port, Apis apis) throws IOException {
        ServerSocket server;
        try {
            server = new ServerSocket(port, 100, InetAddress.getByName(HOST));
        } catch (IOException e) {
            throw new IOException("Cannot listen on " + HOST + ":" + port + ". Choose another port.", e);
        }
        daemon(() -> accept(server, apis));
    }

    private static void accept(ServerSocket server, Apis apis) {
        try (server) {
            while (true) {
                Socket socket = server.accept();
                daemon(() -> serve(socket, apis));
            }
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }

    private static void serve(Socket socket, Apis apis) {
        try (socket) {
            socket.setTcpNoDelay(true);
            DataInputStream in = new DataInputStream(new BufferedInputStream(socket.getInputStream()));
            while (true) {
                Optional<ByteBuffer> response = apis.handle(read(in));
                if (response.isPresent()) {
                    socket.getOutputStream().write(framed(response.get()));
                }
            }
        } catch (IOException | InterruptedException e) {
            // The client has gone, or must ask another broker.
        } catch (RuntimeException e) {
            System.err.println("Closing the connection from " + socket.getRemoteSocketAddress() + ": " + e);
        }
    }

    private static ByteBuffer read(DataInputStream in) throws IOException {
        int size = in.readInt();
        if (size < 0 || size > REQUEST_BYTES_MAX) {
            throw new IllegalArgumentException("a request has " + size + " bytes; the limit is " + REQUEST_BYTES_MAX);
        }
        byte[] request = new byte[size];
        in.readFully(request);
        return ByteBuffer.wrap(request);
    }

    private static byte[] framed(ByteBuffer response) {
        return ByteBuffer.allocate(Integer.BYTES + response.remaining())
                .putInt(response.remaining())
                .put(response)
                .array();
    }

    private static void daemon(Runnable task) {
        Thread thread = new Thread(task);
        thread.setDaemon(true);
        thread.start();
    }
}
