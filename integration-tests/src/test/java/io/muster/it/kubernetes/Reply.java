package io.muster.it.kubernetes;

import java.io.IOException;
import java.net.InetSocketAddress;
import java.net.Socket;
import java.nio.charset.StandardCharsets;
import java.time.Duration;

/**
 * The outcome of one HTTP request on a new connection. Unlike the JDK's clients, this never retries.
 *
 * @param text the whole response, or the exception
 */
record Reply(String text) {
    static Reply to(String method, String address, int port, String path, Duration timeout) {
        try (Socket socket = new Socket()) {
            socket.connect(new InetSocketAddress(address, port), (int) timeout.toMillis());
            socket.setSoTimeout((int) timeout.toMillis());
            socket.getOutputStream()
                    .write((method + " " + path + " HTTP/1.0\r\n\r\n").getBytes(StandardCharsets.UTF_8));
            return new Reply(new String(socket.getInputStream().readAllBytes(), StandardCharsets.UTF_8));
        } catch (IOException e) {
            return new Reply(e.toString());
        }
    }

    boolean isSuccess() {
        return text.startsWith("HTTP/1.1 2") || text.startsWith("HTTP/1.0 2");
    }
}
