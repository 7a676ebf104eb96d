package demo;

import java.io.IOException;
import java.net.InetAddress;
import java.net.ServerSocket;
import java.util.stream.Collectors;

/** The ports that must be known in advance. They are below the ephemeral range, so a restarted process gets its own again. */
record Ports(int first) {
    static final String HOST = "127.0.0.1";
    private static final int COUNT = 20;

    static Ports free() throws IOException {
        for (int first = 7700; first < 8000; first += COUNT) {
            if (areFree(first)) {
                return new Ports(first);
            }
        }
        throw new IOException("The cluster needs " + COUNT + " free ports in a row between 7700 and 8000.");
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

    int zooKeeper() {
        return first;
    }

    String musterListener(int id) {
        return HOST + ":" + (first + id);
    }

    String musterListeners() {
        return LocalCluster.JOB_MANAGERS.stream().map(this::musterListener).collect(Collectors.joining(","));
    }

    String voter(int id) {
        return HOST + ":" + (first + 10 + id);
    }
}
