package log;

import static java.nio.charset.StandardCharsets.US_ASCII;
import static java.nio.charset.StandardCharsets.UTF_8;

import java.io.BufferedInputStream;
import java.io.Closeable;
import java.io.EOFException;
import java.io.IOException;
import java.io.InputStream;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.net.ServerSocket;
import java.net.Socket;
import java.net.URLDecoder;
import java.net.URLEncoder;
import java.util.Arrays;
import java.util.List;
import java.util.stream.Collectors;

/**
 * A connection. A request and its reply are each one line of URL-encoded words. A failure is the reply {@code ERROR
 * reason}.
 */
final class Wire implements Closeable {
    static final int MESSAGE_CHARS_MAX = 4096;
    static final int ENTRIES_MAX = 200;

    /** Of all messages in a reply. One that is longer is sent alone. */
    static final int REPLY_CHARS_MAX = ENTRIES_MAX * MESSAGE_CHARS_MAX;

    /** A character takes up to nine bytes. */
    private static final int LINE_BYTES_MAX = 9 * REPLY_CHARS_MAX + 100 * ENTRIES_MAX;

    private static final int TIMEOUT_MS = 5000;

    /** After a failover, all followers connect at once. One that does not fit would wait a second for TCP's retry. */
    private static final int BACKLOG = 4096;

    /** Answers requests. What it throws is the reply. */
    interface Handler {
        List<String> answer(List<String> request) throws Exception;
    }

    private final Socket socket;
    private final InputStream in;

    private Wire(Socket socket) throws IOException {
        this.socket = socket;
        socket.setTcpNoDelay(true);
        this.in = new BufferedInputStream(socket.getInputStream());
    }

    /** @param address "host:port" */
    static Wire connect(String address) throws IOException {
        int colon = address.lastIndexOf(':');
        Socket socket = new Socket();
        try {
            socket.connect(
                    new InetSocketAddress(address.substring(0, colon), Integer.parseInt(address.substring(colon + 1))),
                    TIMEOUT_MS);
            socket.setSoTimeout(TIMEOUT_MS);
            return new Wire(socket);
        } catch (IOException e) {
            socket.close();
            throw e;
        }
    }

    /** Answers requests on the loopback address, with a thread for each connection. Returns "host:port". */
    static String serve(int port, Handler handler) throws IOException {
        ServerSocket server = new ServerSocket(port, BACKLOG, InetAddress.getByName("127.0.0.1"));
        daemon(() -> {
            while (true) {
                Socket accepted = server.accept();
                daemon(() -> converse(accepted, handler));
            }
        });
        return "127.0.0.1:" + server.getLocalPort();
    }

    private static void converse(Socket accepted, Handler handler) {
        try (accepted) {
            Wire wire = new Wire(accepted);
            while (true) {
                List<String> request = wire.read();
                List<String> reply;
                try {
                    reply = handler.answer(request);
                } catch (Exception e) {
                    reply = List.of("ERROR", String.valueOf(e.getMessage()));
                }
                accepted.getOutputStream().write(line(reply));
            }
        } catch (IOException | IllegalArgumentException e) {
            // The client has gone, or does not speak this protocol.
        }
    }

    List<String> call(Object... request) throws IOException {
        socket.getOutputStream()
                .write(line(Arrays.stream(request).map(String::valueOf).toList()));
        List<String> reply = read();
        if (reply.get(0).equals("ERROR")) {
            throw new IOException(reply.get(1));
        }
        return reply;
    }

    private List<String> read() throws IOException {
        StringBuilder line = new StringBuilder();
        for (int b = in.read(); b != '\n'; b = in.read()) {
            if (b < 0) {
                throw new EOFException("the connection was closed");
            } else if (line.length() == LINE_BYTES_MAX) {
                throw new IOException("a line is longer than " + LINE_BYTES_MAX + " bytes");
            } else if (b != '\r') {
                line.append((char) b);
            }
        }
        return words(line.toString());
    }

    static byte[] line(List<String> words) {
        return words.stream()
                .map(word -> URLEncoder.encode(word, UTF_8))
                .collect(Collectors.joining(" ", "", "\n"))
                .getBytes(US_ASCII);
    }

    static List<String> words(String line) {
        return Arrays.stream(line.split(" ", -1))
                .map(word -> URLDecoder.decode(word, UTF_8))
                .toList();
    }

    /** The body of a thread. */
    interface Task {
        void run() throws Exception;
    }

    static Thread daemon(Task task) {
        Thread thread = new Thread(() -> {
            try {
                task.run();
            } catch (Exception e) {
                throw new IllegalStateException(e);
            }
        });
        thread.setDaemon(true);
        thread.start();
        return thread;
    }

    @Override
    public void close() {
        try {
            socket.close();
        } catch (IOException e) {
            // Nothing is buffered.
        }
    }
}
