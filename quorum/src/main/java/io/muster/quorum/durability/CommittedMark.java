package io.muster.quorum.durability;

import io.muster.quorum.VoterPosition;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.channels.FileChannel;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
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
 * entries have a higher term. The mark is moved back and fsynced before such a truncation, because the process may crash
 * before the new entries are written. Thread-safe.
 */
final class CommittedMark implements AutoCloseable {
    private static final long VOTED = 1;
    private static final long CONFIGURED = 2;
    private static final long RECORDED = 4;

    /**
     * The contents of a mark.
     *
     * @param recorded true if the {@link TruncationRecord} and the copy of the {@link StoredConfiguration} are up to date. Releases before 0.4.0
     *     maintain neither, and clear this flag with their first write
     */
    record Content(VoterPosition reached, boolean voted, boolean configured, boolean recorded) {
        static final Content NOTHING = new Content(VoterPosition.NONE, false, false, false);

        /** True if the term of the last entry is unknown, so that only the index is compared. */
        boolean hasNoTerm() {
            return reached.lastTerm() < 0;
        }
    }

    private final Path file;
    private volatile Content content;
    private volatile @Nullable FileChannel channel;
    /** Entries of lower terms may have been truncated. */
    private long cutBelowTerm;

    /** Continues from the contents of the file. */
    CommittedMark(Path file) throws IOException {
        this.file = file;
        this.content = read(file);
        if (Files.exists(file)) {
            channel =
                    FileChannel.open(file, StandardOpenOption.WRITE); // a later open would create a deleted file again
        }
    }

    Path file() {
        return file;
    }

    /** False until the file exists. */
    boolean isOpen() {
        return channel != null;
    }

    /** Everything up to this entry is fsynced to the log. */
    synchronized void written(long lastTerm, long lastIndex) throws IOException {
        var now = new VoterPosition(content.reached().term(), lastTerm, lastIndex);
        boolean further = content.hasNoTerm() || content.reached().logEndsBefore(now);
        if (further && lastTerm >= cutBelowTerm) {
            write(now, content.voted(), content.configured(), false);
        }
    }

    /**
     * A leader is about to replace all entries after this one; none of them was committed. The mark advances again with an entry of {@code term}
     * or later, which cannot be one of them. That leader commits nothing before it has sent such an entry.
     */
    synchronized void cutting(long lastTerm, long lastIndex, long term) throws IOException {
        var now = new VoterPosition(content.reached().term(), lastTerm, lastIndex);
        cutBelowTerm = Math.max(cutBelowTerm, term);
        if (now.logEndsBefore(content.reached())) {
            write(now, content.voted(), content.configured(), true);
        }
    }

    /** This term, and whether this voter has voted in it, is on disk and may be sent to others. */
    synchronized void synced(long term, boolean voted) throws IOException {
        VoterPosition at = content.reached();
        boolean isNew = (voted && !content.voted()) || (term > 0 && !content.recorded());
        if (term > at.term() || (term == at.term() && isNew)) {
            write(new VoterPosition(term, at.lastTerm(), at.lastIndex()), voted, content.configured(), true);
        }
    }

    /** The file that lists the voters is on disk. From now on, its absence means that data was lost. */
    synchronized void configured() throws IOException {
        if (!content.configured()) {
            write(content.reached(), content.voted(), true, false);
        }
    }

    /** Does not wait for a write in progress. */
    Content content() {
        return content;
    }

    private void write(VoterPosition reached, boolean voted, boolean configured, boolean sync) throws IOException {
        long flags = (voted ? VOTED : 0) | (configured ? CONFIGURED : 0) | RECORDED;
        byte[] bytes = CheckedLongs.encode(reached.term(), reached.lastTerm(), reached.lastIndex(), flags);
        FileChannel out = channel;
        if (out == null) {
            out = FileChannel.open(file, StandardOpenOption.CREATE, StandardOpenOption.WRITE);
            channel = out;
        }
        out.write(ByteBuffer.wrap(bytes), 0);
        if (sync) {
            out.force(true);
        }
        content = new Content(reached, voted, configured, true);
    }

    /** Reads the mark in a file; empty if there is none or it cannot be read. */
    static Content read(Path file) throws IOException {
        long[] values = CheckedLongs.read(file);
        if (values.length == 1) { // the format of versions that recorded only the last applied index
            return new Content(new VoterPosition(0, -1, values[0]), false, false, false);
        }
        if (values.length != 4) {
            return Content.NOTHING;
        }
        long flags = values[3];
        return new Content(
                new VoterPosition(values[0], values[1], values[2]),
                (flags & VOTED) != 0,
                (flags & CONFIGURED) != 0,
                (flags & RECORDED) != 0);
    }

    @Override
    public synchronized void close() throws IOException {
        FileChannel out = channel;
        if (out != null) {
            out.close();
        }
    }
}
