package io.muster.net;

import java.io.IOException;
import java.net.ConnectException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.net.Socket;

/**
 * The result of a TCP connection attempt. It is derived from the type of the exception, never from its text, which depends on
 * the locale.
 */
public enum ConnectProbe {
    /** The connection was accepted. */
    ACCEPTED,
    /** The connection was refused by the host or by a device on the path. */
    REFUSED,
    /** Anything else: a timeout, a missing route, or another error. */
    FAILED;

    /**
     * The maximum probe timeout. A kernel timeout throws the same exception as a refused connection. It occurs
     * after one second at the earliest (at the first SYN retransmission), so a probe must time out first.
     */
    public static final int TIMEOUT_MS_MAX = 900;

    /**
     * Connects and closes the connection again. Blocks.
     *
     * @param timeoutMs at most {@link #TIMEOUT_MS_MAX}
     */
    public static ConnectProbe at(InetAddress address, int port, int timeoutMs) {
        if (timeoutMs < 1 || timeoutMs > TIMEOUT_MS_MAX) {
            throw new IllegalArgumentException("invalid probe timeout: " + timeoutMs + " ms");
        }
        try (Socket socket = new Socket()) {
            socket.connect(new InetSocketAddress(address, port), timeoutMs);
            return ACCEPTED;
        } catch (IOException | RuntimeException e) {
            return isRefusal(e) ? REFUSED : FAILED;
        }
    }

    /**
     * Only ConnectException itself counts: its subclasses in other libraries are timeouts, and a missing route has
     * another class.
     */
    static boolean isRefusal(Exception e) {
        return e.getClass() == ConnectException.class;
    }
}
