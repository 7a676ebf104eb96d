package io.muster.quorum.durability;

import io.muster.metadata.storage.DurableFiles;
import io.muster.metadata.storage.StorageDirectory;
import io.muster.quorum.VoterPosition;
import java.io.IOException;
import java.nio.file.Path;

/**
 * The file {@code truncation}, which is written before a leader truncates the log. Other voters remember the furthest position that this one
 * has reported, and refuse a shorter log. So it keeps reporting that position until the replacing entries have passed it, provided that it
 * still has the last entry that the truncation kept. A directory that was last used before 0.4.0 has no such record, so there a later term
 * excuses a shorter log.
 *
 * @param from the furthest end of the log before any truncation
 * @param to the last entry that the latest truncation kept
 */
record TruncationRecord(VoterPosition from, VoterPosition to) {
    private static final String FILE = "truncation";

    /** A missing or damaged file excuses nothing. */
    static TruncationRecord read(StorageDirectory storage) throws IOException {
        long[] values = CheckedLongs.read(file(storage));
        return values.length == 4
                ? new TruncationRecord(
                        new VoterPosition(0, values[0], values[1]), new VoterPosition(0, values[2], values[3]))
                : new TruncationRecord(VoterPosition.NONE, VoterPosition.NONE);
    }

    void write(StorageDirectory storage) throws IOException {
        DurableFiles.write(
                file(storage), CheckedLongs.encode(from.lastTerm(), from.lastIndex(), to.lastTerm(), to.lastIndex()));
    }

    private static Path file(StorageDirectory storage) {
        return StartChecks.current(storage).resolveSibling(FILE);
    }

    TruncationRecord followedBy(VoterPosition end, VoterPosition kept) {
        return new TruncationRecord(from.furthest(end), kept);
    }

    /** The position to report for a log that ends at {@code actual}. A log that lacks an entry which the truncation kept has lost data. */
    VoterPosition excuse(VoterPosition actual) {
        return actual.logEndsBefore(to) || !actual.logEndsBefore(from)
                ? actual
                : new VoterPosition(actual.term(), from.lastTerm(), from.lastIndex());
    }
}
