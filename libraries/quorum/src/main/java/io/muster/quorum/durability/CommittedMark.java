package io.muster.quorum.durability;

import io.muster.quorum.VoterPosition;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.channels.FileChannel;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.util.zip.CRC32C;
import org.jspecify.annotations.Nullable;

/**
 * Records how far the Raft log was written on this disk, and which term and vote others have seen. At the next start
 * this shows whether the log lost its tail or the term went back. Ratis does not notice: it takes a log that ends early
 * for one with a torn last write, and continues without the acknowledged entries.
 *
 * <p>The mark follows the entries that were fsynced to the log, because this voter may have acknowledged those; it is
 * never ahead of them. It is written before an acknowledgement is sent. It is not fsynced, so it survives the process
 * but may be older after a power cut. A term or vote is rare and is fsynced. If the mark cannot be read, only the other
 * voters can detect a loss ({@code StartDecision}).
 *
 * <p>Term and index are compared as Raft compares logs: a later leader may truncate uncommitted entries, but its own
 * entries have a higher term. The mark is moved back before such a truncation, because the process may crash before the
 * new entries are written. Thread-safe.
 */
final class CommittedMark implements AutoCloseable {
    private static final int BYTES = 4 * Long.BYTES + Integer.BYTES;
    /** The format of versions that recorded only the last applied index. */
    private static final int OLD_BYTES = Long.BYTES + Integer.BYTES;

    private static final long VOTED = 1;
    private static final long CONFIGURED = 2;

    /** The contents of a mark. */
    record Content(VoterPosition reached, boolean voted, boolean configured) {
        static final Content NOTHING = new Content(VoterPosition.NONE, false, false);

        /** True if the term of the last entry is unknown, so that only the index is compared. */
        boolean hasNoTerm() {
            return reached.lastTerm() < 0;
        }
    }

    private final Path file;
    private volatile Content content;
    private @Nullable FileChannel channel;
    /** Entries of lower terms may have been truncated. */
    private long cutBelowTerm;

    /** Continues from the contents of the file. */
    CommittedMark(Path file) throws IOException {
        this.file = file;
        this.content = read(file);
    }

    /** Everything up to this entry is fsynced to the log. */
    synchronized void written(long lastTerm, long lastIndex) throws IOException {
        var now = new VoterPosition(content.reached().term(), lastTerm, lastIndex);
        boolean further = content.hasNoTerm() || content.reached().logEndsBefore(now);
        if (further && lastTerm >= cutBelowTerm) {
            write(new Content(now, content.voted(), content.configured()), false);
        }
    }

    /**
     * A leader is about to replace all entries after this one with entries of {@code term}; none of the old ones was
     * committed.
     */
    synchronized void cutting(long lastTerm, long lastIndex, long term) throws IOException {
        var now = new VoterPosition(content.reached().term(), lastTerm, lastIndex);
        if (now.logEndsBefore(content.reached())) {
            cutBelowTerm = term;
            write(new Content(now, content.voted(), content.configured()), false);
        }
    }

    /** This term, and whether this voter has voted in it, is on disk and may be sent to others. */
    synchronized void synced(long term, boolean voted) throws IOException {
        VoterPosition at = content.reached();
        if (term > at.term() || (term == at.term() && voted && !content.voted())) {
            var now = new VoterPosition(term, at.lastTerm(), at.lastIndex());
            write(new Content(now, voted, content.configured()), true);
        }
    }

    /** The file that lists the voters is on disk. From now on, its absence means that data was lost. */
    synchronized void configured() throws IOException {
        if (!content.configured()) {
            write(new Content(content.reached(), content.voted(), true), false);
        }
    }

    /** Does not wait for a write in progress. */
    Content content() {
        return content;
    }

    private void write(Content now, boolean sync) throws IOException {
        ByteBuffer bytes = ByteBuffer.allocate(BYTES)
                .putLong(now.reached().term())
                .putLong(now.reached().lastTerm())
                .putLong(now.reached().lastIndex())
                .putLong((now.voted() ? VOTED : 0) | (now.configured() ? CONFIGURED : 0));
        bytes.putInt(checksum(bytes, BYTES - Integer.BYTES)).flip();
        FileChannel out = channel;
        if (out == null) {
            out = FileChannel.open(file, StandardOpenOption.CREATE, StandardOpenOption.WRITE);
            channel = out;
        }
        out.write(bytes, 0);
        if (sync) {
            out.force(true);
        }
        content = now;
    }

    /** Reads the mark in a file; empty if there is none or it cannot be read. */
    static Content read(Path file) throws IOException {
        if (!Files.exists(file)) {
            return Content.NOTHING;
        }
        ByteBuffer bytes = ByteBuffer.wrap(Files.readAllBytes(file));
        int length = bytes.capacity();
        if ((length != BYTES && length != OLD_BYTES)
                || bytes.getInt(length - Integer.BYTES) != checksum(bytes, length - Integer.BYTES)) {
            return Content.NOTHING;
        }
        if (length == OLD_BYTES) {
            return new Content(new VoterPosition(0, -1, bytes.getLong()), false, false);
        }
        var reached = new VoterPosition(bytes.getLong(), bytes.getLong(), bytes.getLong());
        long flags = bytes.getLong();
        return new Content(reached, (flags & VOTED) != 0, (flags & CONFIGURED) != 0);
    }

    private static int checksum(ByteBuffer bytes, int length) {
        CRC32C crc = new CRC32C();
        crc.update(bytes.array(), 0, length);
        return (int) crc.getValue();
    }

    @Override
    public synchronized void close() throws IOException {
        FileChannel out = channel;
        if (out != null) {
            out.close();
        }
    }
}
