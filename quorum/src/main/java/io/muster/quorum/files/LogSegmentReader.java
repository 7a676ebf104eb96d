package io.muster.quorum.files;

import io.muster.error.ErrorCode;
import io.muster.error.MusterException;
import io.muster.net.DirectMemory;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.ByteBuffer;
import java.nio.channels.FileChannel;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.util.Arrays;
import java.util.function.Consumer;
import java.util.zip.CRC32C;
import org.apache.ratis.proto.RaftProtos.LogEntryProto;
import org.apache.ratis.thirdparty.com.google.protobuf.CodedInputStream;

/**
 * Reads one Ratis log segment without changing it, so the node may be running. (Ratis's own reader deletes and
 * truncates files.)
 *
 * <p>A segment is the eight bytes {@code RaftLog1}, then entries: a varint length, that many bytes of a
 * {@code LogEntryProto}, and four bytes of CRC-32C over both, big-endian; zeros fill the preallocated rest of the file.
 */
final class LogSegmentReader {
    private static final byte[] MAGIC = "RaftLog1".getBytes(StandardCharsets.US_ASCII);
    private static final int CRC_BYTES = 4;
    private static final int VARINT_BYTES_MAX = 10;
    private static final int TERM_TAG = LogEntryProto.TERM_FIELD_NUMBER << 3;
    private static final int INDEX_TAG = LogEntryProto.INDEX_FIELD_NUMBER << 3;

    private LogSegmentReader() {}

    /**
     * How a segment ended.
     *
     * @param entries the number of complete entries
     * @param bytes the length of the header and those entries
     * @param isUnfinished true if an entry follows that was only partly written; possible only in an open segment
     */
    record End(int entries, int bytes, boolean isUnfinished) {}

    static boolean isEmpty(Path file) {
        try (FileChannel channel = FileChannel.open(file, StandardOpenOption.READ)) {
            ByteBuffer first = ByteBuffer.allocate(MAGIC.length + 1);
            while (first.hasRemaining() && channel.read(first) >= 0) {
                // goes on
            }
            return first.position() <= MAGIC.length || first.get(MAGIC.length) == 0;
        } catch (java.nio.file.NoSuchFileException e) {
            return true;
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }

    /**
     * Passes every entry to {@code out}.
     *
     * @throws MusterException CORRUPT if an entry is damaged; all entries before it were passed on
     */
    static End read(FileChannel channel, Path file, boolean open, Consumer<LogEntryProto> out) throws IOException {
        byte[] bytes = readAll(channel);
        int end = lastNonZero(bytes) + 1;
        if (end == 0 || (end < MAGIC.length && open && Arrays.equals(bytes, 0, end, MAGIC, 0, end))) {
            return new End(0, 0, end > 0);
        }
        if (bytes.length < MAGIC.length || !Arrays.equals(bytes, 0, MAGIC.length, MAGIC, 0, MAGIC.length)) {
            throw damaged(file, 0, "has no valid Raft log segment header");
        }
        int position = MAGIC.length;
        int entries = 0;
        for (; position < end; entries++) {
            long frame = frame(bytes, position);
            boolean fits = fits(bytes, position, frame);
            if (!fits || !hasRightChecksum(bytes, position, frame)) {
                if (open && !hasEntryAfter(bytes, position, end)) {
                    return new End(entries, position, true);
                }
                throw damaged(
                        file, position, "contains an entry with " + (fits ? "a wrong checksum" : "an invalid length"));
            }
            out.accept(parse(bytes, position + headLength(frame), (int) frame, file));
            position += headLength(frame) + (int) frame + CRC_BYTES;
        }
        return new End(entries, position, false);
    }

    private static boolean fits(byte[] bytes, int position, long frame) {
        return (int) frame > 0 && (long) position + headLength(frame) + (int) frame + CRC_BYTES <= bytes.length;
    }

    private static boolean hasRightChecksum(byte[] bytes, int position, long frame) {
        int length = headLength(frame) + (int) frame;
        CRC32C crc = new CRC32C();
        crc.update(bytes, position, length);
        return ByteBuffer.wrap(bytes).getInt(position + length) == (int) crc.getValue();
    }

    /** A damaged length can point anywhere, so every later position is tried. */
    private static boolean hasEntryAfter(byte[] bytes, int damaged, int end) {
        for (int position = damaged + 1; position < end; position++) {
            long frame = frame(bytes, position);
            if (fits(bytes, position, frame)
                    && beginsWithTermAndIndex(bytes, position + headLength(frame))
                    && hasRightChecksum(bytes, position, frame)) {
                return true;
            }
        }
        return false;
    }

    /** Spares nearly all positions the checksum, which may cover megabytes. */
    private static boolean beginsWithTermAndIndex(byte[] bytes, int body) {
        int next = body + 1;
        while (next < bytes.length && next - body < VARINT_BYTES_MAX && bytes[next] < 0) {
            next++;
        }
        return bytes[body] == TERM_TAG && next + 1 < bytes.length && bytes[next + 1] == INDEX_TAG;
    }

    private static int headLength(long frame) {
        return (int) (frame >>> 32);
    }

    private static LogEntryProto parse(byte[] bytes, int offset, int length, Path file) {
        try {
            return LogEntryProto.parseFrom(CodedInputStream.newInstance(bytes, offset, length));
        } catch (IOException e) {
            throw damaged(file, offset, "contains an unreadable entry");
        }
    }

    /** The length of the varint in the upper half and its value in the lower half; 0 if it is not a 32-bit varint. */
    private static long frame(byte[] bytes, int position) {
        int value = 0;
        for (int i = 0; i < 5 && position + i < bytes.length; i++) {
            byte part = bytes[position + i];
            value |= (part & 0x7f) << (7 * i);
            if (part >= 0) {
                return ((long) (i + 1) << 32) | (value & 0xffff_ffffL);
            }
        }
        return 0;
    }

    private static byte[] readAll(FileChannel channel) throws IOException {
        ByteBuffer buffer = ByteBuffer.allocate(Math.toIntExact(channel.size()));
        while (buffer.position() < buffer.capacity()) {
            buffer.limit((int) Math.min(buffer.capacity(), (long) buffer.position() + DirectMemory.IO_BYTES_MAX));
            if (channel.read(buffer, buffer.position()) < 0) {
                break;
            }
        }
        return buffer.position() == buffer.capacity()
                ? buffer.array()
                : Arrays.copyOf(buffer.array(), buffer.position());
    }

    private static int lastNonZero(byte[] bytes) {
        int last = bytes.length - 1;
        while (last >= 0 && bytes[last] == 0) {
            last--;
        }
        return last;
    }

    static MusterException damaged(Path file, long position, String what) {
        return new MusterException(
                ErrorCode.CORRUPT,
                "Log segment " + file + " " + what + " (at byte " + position
                        + "): the log of this voter is damaged, and the voter must not vote with it. See "
                        + "docs/voter-refused.md.");
    }
}
