package io.muster.quorum.durability;

import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.zip.CRC32C;

/** The format of the mark and the truncation record: big-endian longs, followed by their CRC-32C. Stateless. */
final class CheckedLongs {
    private CheckedLongs() {}

    static byte[] encode(long... values) {
        ByteBuffer bytes = ByteBuffer.allocate(values.length * Long.BYTES + Integer.BYTES);
        for (long value : values) {
            bytes.putLong(value);
        }
        return bytes.putInt(checksum(bytes.array())).array();
    }

    /** Empty if the file is missing or damaged. */
    static long[] read(Path file) throws IOException {
        ByteBuffer bytes = ByteBuffer.wrap(Files.exists(file) ? Files.readAllBytes(file) : new byte[0]);
        int length = bytes.capacity();
        if (length % Long.BYTES != Integer.BYTES || bytes.getInt(length - Integer.BYTES) != checksum(bytes.array())) {
            return new long[0];
        }
        long[] values = new long[length / Long.BYTES];
        bytes.asLongBuffer().get(values);
        return values;
    }

    private static int checksum(byte[] bytes) {
        CRC32C crc = new CRC32C();
        crc.update(bytes, 0, bytes.length - Integer.BYTES);
        return (int) crc.getValue();
    }
}
