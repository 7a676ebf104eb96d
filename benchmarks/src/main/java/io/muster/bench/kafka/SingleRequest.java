package io.muster.bench.kafka;

import java.io.DataInputStream;
import java.io.IOException;
import java.net.Socket;
import java.nio.ByteBuffer;
import org.apache.kafka.common.requests.AbstractRequest;
import org.apache.kafka.common.requests.AbstractResponse;
import org.apache.kafka.common.requests.RequestHeader;

/** Sends one request to one broker, without a client's routing and retries. */
final class SingleRequest {
    private static final int TIMEOUT_MS = 5_000;

    private SingleRequest() {}

    static AbstractResponse send(int port, AbstractRequest request) throws IOException {
        RequestHeader header = new RequestHeader(request.apiKey(), request.version(), "benchmark", 0);
        ByteBuffer body = request.serializeWithHeader(header);
        ByteBuffer frame = ByteBuffer.allocate(Integer.BYTES + body.remaining());
        try (Socket socket = new Socket(ComparedCluster.HOST, port)) {
            socket.setSoTimeout(TIMEOUT_MS);
            socket.getOutputStream()
                    .write(frame.putInt(body.remaining()).put(body).array());
            DataInputStream in = new DataInputStream(socket.getInputStream());
            byte[] reply = new byte[in.readInt()];
            in.readFully(reply);
            return AbstractResponse.parseResponse(ByteBuffer.wrap(reply), header);
        }
    }
}
