package io.muster.quorum.engine;

import io.muster.task.Threads;
import java.io.IOException;
import java.net.InetAddress;
import java.net.ServerSocket;
import java.net.Socket;
import java.util.List;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.concurrent.locks.LockSupport;

/**
 * Forwards loopback connections to a voter. A connection that exists during a cut stays open and silent afterwards, like one whose TCP
 * retransmission timer has backed off to minutes. Thread-safe.
 */
final class Relay implements AutoCloseable {
    private static final InetAddress LOOPBACK = InetAddress.getLoopbackAddress();

    private final ServerSocket listener;
    private final int targetPort;
    private final List<Socket> sockets = new CopyOnWriteArrayList<>();
    private final AtomicInteger accepted = new AtomicInteger();

    /** Counts cuts and repairs, so it is odd during a cut. */
    private final AtomicInteger changes = new AtomicInteger();

    private volatile long bytesPerSecond = Long.MAX_VALUE;

    Relay(int port, int targetPort) throws IOException {
        this.listener = new ServerSocket(port, 0, LOOPBACK);
        this.targetPort = targetPort;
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

    void cut() {
        changes.updateAndGet(count -> count | 1);
    }

    void repair() {
        changes.updateAndGet(count -> count + count % 2);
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
        int since = changes.get();
        if (since % 2 == 1) {
            return;
        }
        try {
            Socket to = new Socket(LOOPBACK, targetPort);
            sockets.add(to);
            Threads.daemon("relay-in", () -> copy(from, to, since)).start();
            Threads.daemon("relay-out", () -> copy(to, from, since)).start();
        } catch (IOException e) {
            from.close();
        }
    }

    private void copy(Socket from, Socket to, int since) {
        byte[] bytes = new byte[8192];
        try {
            to.setTcpNoDelay(true);
            for (int count = from.getInputStream().read(bytes);
                    count >= 0 && changes.get() == since;
                    count = from.getInputStream().read(bytes)) {
                to.getOutputStream().write(bytes, 0, count);
                LockSupport.parkNanos(TimeUnit.SECONDS.toNanos(count) / bytesPerSecond);
            }
        } catch (IOException e) {
            // One side has closed its connection.
        }
        if (changes.get() == since) {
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
