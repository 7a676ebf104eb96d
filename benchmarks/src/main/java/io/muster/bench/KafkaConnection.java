package io.muster.bench;

import java.io.BufferedInputStream;
import java.io.DataInputStream;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.net.Socket;
import java.nio.ByteBuffer;
import org.apache.kafka.common.requests.AbstractRequest;
import org.apache.kafka.common.requests.AbstractResponse;
import org.apache.kafka.common.requests.RequestHeader;

/**
 * A blocking connection to one listener of a Kafka node. Kafka's admin client would add its own backoff to each failover, and send each
 * creation through a broker, which forwards one at a time. Not thread-safe.
 */
final class KafkaConnection implements AutoCloseable {
    private final Socket socket;
    private final DataInputStream in;
    private int correlationId;

    KafkaConnection(int port) throws IOException {
        socket = new Socket(ComparedCluster.HOST, port);
        socket.setTcpNoDelay(true);
        socket.setSoTimeout((int) ComparedCluster.TIMEOUT.toMillis());
        in = new DataInputStream(new BufferedInputStream(socket.getInputStream()));
    }

    static AbstractResponse askOnce(int port, AbstractRequest request) throws IOException {
        try (KafkaConnection connection = new KafkaConnection(port)) {
            return connection.ask(request);
        }
    }

    AbstractResponse ask(AbstractRequest request) throws IOException {
        RequestHeader header = new RequestHeader(request.apiKey(), request.version(), "benchmark", correlationId++);
        ByteBuffer body = request.serializeWithHeader(header);
        ByteBuffer frame = ByteBuffer.allocate(Integer.BYTES + body.remaining());
        socket.getOutputStream().write(frame.putInt(body.remaining()).put(body).array());
        return AbstractResponse.parseResponse(ByteBuffer.wrap(in.readNBytes(in.readInt())), header);
    }

    boolean isTo(int port) {
        return socket.getPort() == port && !socket.isClosed();
    }

    @Override
    public void close() {
        try {
            socket.close();
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }
}
