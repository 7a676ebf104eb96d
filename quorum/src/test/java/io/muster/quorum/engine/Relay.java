package io.muster.quorum.engine;

import static java.nio.charset.StandardCharsets.ISO_8859_1;

import io.muster.task.Threads;
import java.io.IOException;
import java.net.InetAddress;
import java.net.ServerSocket;
import java.net.Socket;
import java.util.List;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.concurrent.atomic.AtomicReference;
import java.util.concurrent.locks.LockSupport;
import org.jspecify.annotations.Nullable;

/**
 * Forwards loopback connections to a voter. A connection that exists during a cut stays open and silent afterwards, like one whose TCP
 * retransmission timer has backed off to minutes. Thread-safe.
 */
final class Relay implements AutoCloseable {
    private static final InetAddress LOOPBACK = InetAddress.getLoopbackAddress();

    private final ServerSocket listener;
    private final int targetPort;
    private volatile int forwardPort;
    private final List<Socket> sockets = new CopyOnWriteArrayList<>();
    private final AtomicInteger accepted = new AtomicInteger();

    /** Counts cuts and repairs, so it is odd during a cut. */
    private final AtomicInteger changes = new AtomicInteger();

    private volatile long bytesPerSecond = Long.MAX_VALUE;

    private final AtomicReference<@Nullable Stall> stall = new AtomicReference<>();

    private record Stall(String text, boolean isDelivered) {}

    Relay(int port, int targetPort) throws IOException {
        this.listener = new ServerSocket(port, 0, LOOPBACK);
        this.targetPort = targetPort;
        this.forwardPort = targetPort;
        Threads.daemon("relay-" + port, this::acceptAll).start();
    }

    int targetPort() {
        return targetPort;
    }

    /** The number of connection attempts so far. */
    int accepted() {
        return accepted.get();
    }

    /** Limits each direction of each connection. */
    void limit(long rate) {
        bytesPerSecond = rate;
    }

    /** New connections lead to the voter of {@code relay}, as after a change in DNS. */
    void forwardLike(Relay relay) {
        forwardPort = relay.targetPort;
    }

    void cut() {
        changes.updateAndGet(count -> count | 1);
    }

    void repair() {
        changes.updateAndGet(count -> count + count % 2);
    }

    /** Silences only the next connection that carries {@code text}: after that text if {@code isDelivered}, otherwise before it. */
    void stallAt(String text, boolean isDelivered) {
        stall.set(new Stall(text, isDelivered));
    }

    boolean hasStalled() {
        return stall.get() == null;
    }

    private void acceptAll() {
        while (!listener.isClosed()) {
            try {
                connect(listener.accept());
            } catch (IOException e) {
                // The relay is closed, or the voter is down.
            }
        }
    }

    private void connect(Socket from) throws IOException {
        accepted.incrementAndGet();
        sockets.add(from);
        if (listener.isClosed()) { // the close has missed this socket
            from.close();
            return;
        }
        int since = changes.get();
        if (since % 2 == 1) {
            return;
        }
        try {
            Socket to = new Socket(LOOPBACK, forwardPort);
            sockets.add(to);
            var isStalled = new AtomicBoolean();
            Threads.daemon("relay-in", () -> copy(from, to, since, isStalled)).start();
            Threads.daemon("relay-out", () -> copy(to, from, since, isStalled)).start();
        } catch (IOException e) {
            from.close();
        }
    }

    private void copy(Socket from, Socket to, int since, AtomicBoolean isStalled) {
        byte[] bytes = new byte[8192];
        try {
            to.setTcpNoDelay(true);
            for (int count = from.getInputStream().read(bytes);
                    count >= 0 && changes.get() == since && !isStalled.get();
                    count = from.getInputStream().read(bytes)) {
                Stall next = stall.get();
                if (next != null && new String(bytes, 0, count, ISO_8859_1).contains(next.text())) {
                    stall.set(null);
                    isStalled.set(true);
                    count = next.isDelivered() ? count : 0;
                }
                to.getOutputStream().write(bytes, 0, count);
                LockSupport.parkNanos(TimeUnit.SECONDS.toNanos(count) / bytesPerSecond);
            }
        } catch (IOException e) {
            // One side has closed its connection.
        }
        if (changes.get() == since && !isStalled.get()) {
            close(to);
        }
    }

    private static void close(AutoCloseable socket) {
        try {
            socket.close();
        } catch (Exception e) {
            throw new IllegalStateException(e);
        }
    }

    @Override
    public void close() {
        close(listener);
        sockets.forEach(Relay::close);
    }
}
