package io.muster.testkit.invariant;

import io.muster.log.v1.SnapshotChunk;
import io.muster.metadata.image.ImageWriter;
import io.muster.metadata.image.MetadataImage;
import java.util.function.UnaryOperator;
import java.util.zip.CRC32C;

/** A hash of an image, computed from the bytes of its snapshot. Equal images have equal hashes. */
public final class ImageHash {
    private ImageHash() {}

    public static long of(MetadataImage image) {
        return hash(image, chunk -> chunk);
    }

    /** Ignores since when each broker has been away. */
    public static long withoutAbsences(MetadataImage image) {
        return hash(
                image,
                chunk -> chunk.hasBroker()
                        ? chunk.toBuilder()
                                .setBroker(chunk.getBroker().toBuilder()
                                        .clearAwaySinceClockMs()
                                        .clearSeenClockMs())
                                .build()
                        : chunk);
    }

    private static long hash(MetadataImage image, UnaryOperator<SnapshotChunk> relevant) {
        CRC32C crc = new CRC32C();
        crc.update(ImageWriter.header(image).toByteArray());
        ImageWriter.write(image, chunk -> crc.update(relevant.apply(chunk).toByteArray()));
        return crc.getValue();
    }
}
