package io.muster.it.operations;

import io.muster.security.Identity;
import io.muster.task.Threads;
import java.io.IOException;
import java.net.InetAddress;
import java.net.ServerSocket;
import java.net.Socket;
import java.security.GeneralSecurityException;
import javax.net.ssl.KeyManager;
import javax.net.ssl.SSLContext;
import javax.net.ssl.TrustManager;

/**
 * Forwards plain connections to a TLS port on loopback, with a client certificate. Headless Chromium can take one only from the machine's
 * own certificate store and policies. Thread-safe.
 */
final class TlsTunnel implements AutoCloseable {
    private final SSLContext tls = SSLContext.getInstance("TLS");
    private final ServerSocket listener = new ServerSocket(0, 0, InetAddress.getByName("127.0.0.1"));

    TlsTunnel(Identity user, int port) throws IOException, GeneralSecurityException {
        tls.init(new KeyManager[] {user.keyManager()}, new TrustManager[] {user.trustManager()}, null);
        untilClosed(() -> {
            while (!listener.isClosed()) {
                Socket plain = listener.accept();
                Socket secure = tls.getSocketFactory().createSocket("127.0.0.1", port);
                untilClosed(() -> copy(plain, secure));
                untilClosed(() -> copy(secure, plain));
            }
        });
    }

    private interface Transfer {
        void run() throws IOException;
    }

    private static void untilClosed(Transfer transfer) {
        Threads.daemon("tls-tunnel", () -> {
                    try {
                        transfer.run();
                    } catch (IOException e) {
                        // One side has closed its socket.
                    }
                })
                .start();
    }

    private static void copy(Socket from, Socket to) throws IOException {
        try (from;
                to) {
            from.getInputStream().transferTo(to.getOutputStream());
        }
    }

    int port() {
        return listener.getLocalPort();
    }

    @Override
    public void close() throws IOException {
        listener.close();
    }
}
