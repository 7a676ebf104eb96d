package io.muster.quorum.durability;

import io.muster.quorum.wire.QuorumMembers;
import java.nio.ByteBuffer;
import org.apache.ratis.thirdparty.com.google.protobuf.ByteString;
import org.apache.ratis.thirdparty.io.grpc.Metadata;
import org.apache.ratis.thirdparty.io.grpc.Status;

/**
 * Tells a refused sender the index of a committed configuration that does not name it. A leader does not send the final configuration to
 * a leaving voter, which learns in this way that the change is complete. Stateless.
 *
 * <p>A voter also asks the others at its start, and every five seconds.
 */
final class RemovalProof {
    private static final Metadata.Key<byte[]> INDEX =
            Metadata.Key.of("muster-removed-at-bin", Metadata.BINARY_BYTE_MARSHALLER);

    private RemovalProof() {}

    /** The trailers for the refusal of a request; empty unless it is from another voter than those of {@code settled}. */
    static Metadata trailers(QuorumMembers.Settled settled, ByteString sender) {
        var trailers = new Metadata();
        if (settled.sinceIndex() >= 0
                && settled.peers().stream()
                        .noneMatch(peer -> peer.getId().toByteString().equals(sender))) {
            trailers.put(
                    INDEX,
                    ByteBuffer.allocate(Long.BYTES)
                            .putLong(settled.sinceIndex())
                            .array());
        }
        return trailers;
    }

    /** The index in a refusal; -1 for none. */
    static long indexIn(Throwable failure) {
        Metadata trailers = Status.trailersFromThrowable(failure);
        byte[] index = trailers == null ? null : trailers.get(INDEX);
        return index == null || index.length != Long.BYTES
                ? -1
                : ByteBuffer.wrap(index).getLong();
    }
}
