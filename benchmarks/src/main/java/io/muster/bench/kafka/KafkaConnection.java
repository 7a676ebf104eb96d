package io.muster.bench.kafka;

import java.io.BufferedInputStream;
import java.io.DataInputStream;
import java.io.IOException;
import java.net.Socket;
import java.nio.ByteBuffer;
import org.apache.kafka.common.requests.AbstractRequest;
import org.apache.kafka.common.requests.AbstractResponse;
import org.apache.kafka.common.requests.RequestHeader;

/** Sends requests to one node, without a client's routing and retries. Not thread-safe. */
final class KafkaConnection implements AutoCloseable {
    private static final int TIMEOUT_MS = 5_000;

    private final Socket socket;
    private final DataInputStream in;

    KafkaConnection(int port) throws IOException {
        socket = new Socket(ComparedCluster.HOST, port);
        socket.setSoTimeout(TIMEOUT_MS);
        socket.setTcpNoDelay(true);
        in = new DataInputStream(new BufferedInputStream(socket.getInputStream()));
    }

    /** On a connection of its own. */
    static AbstractResponse send(int port, AbstractRequest request) throws IOException {
        try (KafkaConnection connection = new KafkaConnection(port)) {
            return connection.send(request);
        }
    }

    AbstractResponse send(AbstractRequest request) throws IOException {
        RequestHeader header = new RequestHeader(request.apiKey(), request.version(), "benchmark", 0);
        ByteBuffer body = request.serializeWithHeader(header);
        ByteBuffer frame = ByteBuffer.allocate(Integer.BYTES + body.remaining());
        socket.getOutputStream().write(frame.putInt(body.remaining()).put(body).array());
        byte[] reply = new byte[in.readInt()];
        in.readFully(reply);
        return AbstractResponse.parseResponse(ByteBuffer.wrap(reply), header);
    }

    @Override
    public void close() throws IOException {
        socket.close();
    }
}
