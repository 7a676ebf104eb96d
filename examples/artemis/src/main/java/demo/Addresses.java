package demo;

import java.io.IOException;
import java.net.InetAddress;
import java.net.ServerSocket;
import java.util.List;
import java.util.function.IntFunction;
import java.util.stream.Collectors;

/**
 * The ports of the nodes 1 to 9. They are below the ephemeral range, so a restarted process gets its own again.
 *
 * @param advertisedHost where the nodes reach each other: {@link #HOST}, or a test's proxy
 */
record Addresses(int first, String advertisedHost) {
    static final String HOST = "127.0.0.1";
    static final List<Integer> VOTERS = List.of(1, 2, 3);
    private static final int COUNT = 40;

    static Addresses free(String advertisedHost) throws IOException {
        for (int first = 8200; first < 8600; first += COUNT) {
            if (areFree(first)) {
                return new Addresses(first, advertisedHost);
            }
        }
        throw new IOException("The cluster needs " + COUNT + " free ports in a row between 8200 and 8600.");
    }

    private static boolean areFree(int first) {
        try {
            for (int port = first; port < first + COUNT; port++) {
                new ServerSocket(port, 1, InetAddress.getByName(HOST)).close();
            }
            return true;
        } catch (IOException inUse) {
            return false;
        }
    }

    /** For the clients of Muster or ZooKeeper. */
    int clientPort(int node) {
        return first + node;
    }

    int quorumPort(int node) {
        return first + 10 + node;
    }

    /** Only ZooKeeper has one. */
    int electionPort(int node) {
        return first + 20 + node;
    }

    int artemisPort(int node) {
        return first + 30 + node;
    }

    String bound(int port) {
        return HOST + ":" + port;
    }

    String advertised(int port) {
        return advertisedHost + ":" + port;
    }

    String bootstrap() {
        return ofVoters(node -> advertised(clientPort(node)));
    }

    static String ofVoters(IntFunction<String> entry) {
        return VOTERS.stream().map(entry::apply).collect(Collectors.joining(","));
    }
}
