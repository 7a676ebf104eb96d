package io.muster.config.ports;

import io.muster.error.ErrorCode;
import io.muster.error.MusterException;
import java.io.IOException;
import java.net.InetSocketAddress;
import java.net.ServerSocket;
import java.util.random.RandomGenerator;
import java.util.stream.IntStream;
import org.jspecify.annotations.Nullable;

/**
 * Ports on the loopback address for one local cluster. The first port of a block stays bound until the block is closed. So no other test
 * run gets the same block, whichever process it is in, and the ports of a killed member stay its own. All are below the range for
 * outgoing connections.
 */
public final class PortBlock implements AutoCloseable {
    public static final String HOST = "127.0.0.1";
    /** How many ports a block has, besides the one that stays bound. */
    public static final int SIZE = 31;

    private static final int LOWEST = 15_000;
    private static final int BLOCKS = 530;

    private final ServerSocket claim;

    private PortBlock(ServerSocket claim) {
        this.claim = claim;
    }

    /** Reserves a free block; {@code random} chooses where the search starts. */
    public static PortBlock claim(RandomGenerator random) {
        int first = random.nextInt(BLOCKS);
        for (int i = 0; i < BLOCKS; i++) {
            ServerSocket claim = bind(LOWEST + (first + i) % BLOCKS * (SIZE + 1));
            if (claim != null) {
                PortBlock block = new PortBlock(claim);
                if (IntStream.rangeClosed(1, SIZE).map(block::port).allMatch(PortBlock::isFree)) {
                    return block;
                }
                block.close();
            }
        }
        throw new MusterException(
                ErrorCode.FAILED_PRECONDITION,
                "No " + SIZE + " free ports in a row were found on " + HOST + " from " + LOWEST
                        + " on: stop something that listens there, then try again.");
    }

    /** One of the ports, from 1 to {@link #SIZE}. */
    public int port(int number) {
        return claim.getLocalPort() + number;
    }

    static boolean isFree(int port) {
        ServerSocket socket = bind(port);
        if (socket != null) {
            close(socket);
        }
        return socket != null;
    }

    @SuppressWarnings("AddressSelection") // an IP literal has one address
    private static @Nullable ServerSocket bind(int port) {
        ServerSocket socket = null;
        try {
            socket = new ServerSocket();
            // With SO_REUSEADDR, BSD and macOS would allow a port on which another program listens with a wildcard
            // address.
            socket.setReuseAddress(false);
            socket.bind(new InetSocketAddress(HOST, port));
            return socket;
        } catch (IOException e) {
            if (socket != null) {
                close(socket);
            }
            return null;
        }
    }

    private static void close(ServerSocket socket) {
        try {
            socket.close();
        } catch (IOException e) {
            throw new MusterException(ErrorCode.UNAVAILABLE, "Cannot give back port " + socket.getLocalPort() + ".", e);
        }
    }

    @Override
    public void close() {
        close(claim);
    }
}
