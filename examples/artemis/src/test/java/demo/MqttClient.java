package demo;

import static org.junit.jupiter.api.Assertions.assertArrayEquals;

import java.io.IOException;
import java.net.Socket;
import java.net.SocketException;
import java.util.Arrays;

/** Just enough of MQTT 3.1.1 to see whether a broker acknowledges a message. */
final class MqttClient implements AutoCloseable {
    private static final byte[] CONNECT = {0x10, 13, 0, 4, 'M', 'Q', 'T', 'T', 4, 2, 0, 0, 0, 1, 't'};
    private static final byte[] CONNACK = {0x20, 2, 0, 0};
    /** At least once, to the topic "orders". */
    private static final byte[] PUBLISH = {0x32, 11, 0, 6, 'o', 'r', 'd', 'e', 'r', 's', 0, 1, '!'};

    private static final byte[] PUBACK = {0x40, 2, 0, 1};

    private final Socket socket;

    MqttClient(int port) throws IOException {
        socket = new Socket(Addresses.HOST, port);
        socket.setSoTimeout(30_000);
        assertArrayEquals(CONNACK, call(CONNECT));
    }

    /** False if the broker closes the connection instead of acknowledging. */
    boolean publish() throws IOException {
        try {
            return Arrays.equals(PUBACK, call(PUBLISH));
        } catch (SocketException reset) {
            return false;
        }
    }

    private byte[] call(byte[] request) throws IOException {
        socket.getOutputStream().write(request);
        return socket.getInputStream().readNBytes(4);
    }

    @Override
    public void close() throws IOException {
        socket.close();
    }
}
