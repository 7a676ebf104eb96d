package demo;

import java.io.Closeable;
import java.io.IOException;
import java.io.InputStream;
import java.io.UncheckedIOException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.net.ServerSocket;
import java.net.Socket;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * A proxy between the nodes 1 to 3, for Muster and for replication. It can cut one node off in both directions, while the producers still reach
 * it. Needs Linux: it listens on a second loopback address, and finds the process behind a connection in /proc.
 */
final class Network implements AutoCloseable {
    static final String HOST = "127.0.0.2";

    enum Cut {
        /** Nothing arrives, and the connections stay open. */
        SILENT,
        /** Connections are closed at once, so both sides notice the cut long before a lease expires. */
        RESET
    }

    private record Outage(int node, long pid, Cut cut) {}

    private final ExecutorService threads = Executors.newCachedThreadPool();
    private final Set<ServerSocket> listeners = ConcurrentHashMap.newKeySet();
    private final Set<Link> links = ConcurrentHashMap.newKeySet();
    private @Nullable Outage outage;

    Network(Addresses at) throws IOException {
        for (int node : Addresses.VOTERS) {
            for (int port : List.of(at.clientPort(node), at.quorumPort(node), at.artemisPort(node))) {
                ServerSocket listener = new ServerSocket(port, 100, InetAddress.getByName(HOST));
                listeners.add(listener);
                threads.execute(() -> accept(listener, node));
            }
        }
    }

    synchronized void cut(int node, long pid, Cut cut) {
        outage = new Outage(node, pid, cut);
        List<Link> affected = links.stream().filter(this::isAffected).toList();
        affected.forEach(link -> link.isCut = true);
        if (cut == Cut.RESET) {
            affected.forEach(Link::close);
        }
    }

    /** The cut connections have lost data, so they are closed. */
    synchronized void heal() {
        outage = null;
        links.stream().filter(link -> link.isCut).forEach(Link::close);
    }

    private synchronized boolean isAffected(Link link) {
        return outage != null && (link.target == outage.node() || hasSocket(outage.pid(), link.client.getPort()));
    }

    private static boolean hasSocket(long pid, int localPort) {
        Path process = Path.of("/proc", Long.toString(pid));
        try (Stream<String> ipv4 = Files.lines(process.resolve("net/tcp"));
                Stream<String> ipv6 = Files.lines(process.resolve("net/tcp6"));
                Stream<Path> descriptors = Files.list(process.resolve("fd"))) {
            String port = String.format(":%04X", localPort);
            List<String> sockets = Stream.concat(ipv4, ipv6)
                    .map(line -> line.strip().split(" +", -1))
                    .filter(columns -> columns[1].endsWith(port))
                    .map(columns -> "socket:[" + columns[9] + "]")
                    .toList();
            return descriptors.map(Network::targetOf).anyMatch(sockets::contains);
        } catch (IOException | UncheckedIOException exited) {
            return false;
        }
    }

    private static String targetOf(Path descriptor) {
        try {
            return Files.readSymbolicLink(descriptor).toString();
        } catch (IOException closed) {
            return "";
        }
    }

    private void accept(ServerSocket listener, int node) {
        try {
            while (true) {
                Link link = new Link(listener.accept(), node);
                if (admit(link)) {
                    threads.execute(link::run);
                } else {
                    link.close();
                }
            }
        } catch (IOException closed) {
            // The test has ended.
        }
    }

    private synchronized boolean admit(Link link) {
        links.add(link);
        link.isCut = isAffected(link);
        return !link.isCut || (outage != null && outage.cut() == Cut.SILENT);
    }

    private final class Link {
        final Socket client;
        final Socket server = new Socket();
        final int target;
        volatile boolean isCut;

        Link(Socket client, int target) {
            this.client = client;
            this.target = target;
        }

        void run() {
            if (isCut) {
                return;
            }
            try {
                server.connect(new InetSocketAddress(Addresses.HOST, client.getLocalPort()));
                threads.execute(() -> copy(server, client));
                copy(client, server);
            } catch (IOException refused) {
                close();
            }
        }

        private void copy(Socket from, Socket to) {
            byte[] buffer = new byte[65_536];
            try {
                to.setTcpNoDelay(true);
                InputStream input = from.getInputStream();
                for (int count = input.read(buffer); count >= 0 && !isCut; count = input.read(buffer)) {
                    to.getOutputStream().write(buffer, 0, count);
                }
            } catch (IOException closed) {
                // The same as the end of the stream.
            }
            if (!isCut) {
                close();
            }
        }

        void close() {
            links.remove(this);
            closeQuietly(client);
            closeQuietly(server);
        }
    }

    private static void closeQuietly(Closeable socket) {
        try {
            socket.close();
        } catch (IOException alreadyBroken) {
            // It is closed all the same.
        }
    }

    @Override
    public void close() {
        listeners.forEach(Network::closeQuietly);
        links.forEach(Link::close);
        threads.shutdown();
    }
}
