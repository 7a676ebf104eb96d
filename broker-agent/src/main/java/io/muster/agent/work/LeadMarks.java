package io.muster.agent.work;

import io.muster.agent.Ownership;
import io.muster.agent.core.base.UnfinishedLead;
import io.muster.logging.SafeLogger;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.channels.FileChannel;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.util.ArrayList;
import java.util.BitSet;
import java.util.List;

/**
 * Remembers which calls of {@code lead} were running when the process ended: one of them may have killed it. The marks are in a
 * small file that is mapped into memory. So a mark costs no system call and survives a crash of the process. It need not survive a
 * crash of the machine, which no partition causes. Thread-safe.
 */
public final class LeadMarks implements AutoCloseable {
    private static final SafeLogger LOG = SafeLogger.of(LeadMarks.class);

    /** Most calls that are remembered. When all places are taken, further calls are not marked. */
    private static final int PLACES = 1024;
    /** Resource, partition with the highest bit set, leader epoch. */
    private static final int PLACE_BYTES = Long.BYTES + Integer.BYTES + Long.BYTES;

    private static final int USED = 1 << 31;
    /** The place of a call that has no mark. */
    static final int NONE = PLACES;

    private final ByteBuffer places;
    private final BitSet taken = new BitSet(PLACES);
    /** Places taken by marks of the last process, until the controller knows them. */
    private final BitSet untold = new BitSet(PLACES);

    private final List<UnfinishedLead> found;

    private LeadMarks(ByteBuffer places) {
        this.places = places;
        this.found = read();
        taken.or(untold);
        for (int place = taken.nextClearBit(0); place < PLACES; place = taken.nextClearBit(place + 1)) {
            // Write every page now, so that a full disk is noticed here and not at the first mark.
            erase(place);
        }
    }

    /** Marks in {@code file}, which is created if needed. If it cannot be used, marks are kept in memory and the node starts anyway. */
    public static LeadMarks in(Path file) {
        return in(file, channel -> channel.map(FileChannel.MapMode.READ_WRITE, 0, (long) PLACES * PLACE_BYTES));
    }

    static LeadMarks in(Path file, Mapping mapping) {
        try (FileChannel channel =
                FileChannel.open(file, StandardOpenOption.CREATE, StandardOpenOption.READ, StandardOpenOption.WRITE)) {
            return new LeadMarks(mapping.of(channel));
        } catch (IOException | InternalError e) {
            // Java throws InternalError when the disk has no room for a mapped page.
            LOG.warn(
                    "Cannot use {} ({}): a partition that crashes this process will not be detected.",
                    file,
                    e.toString());
            return inMemory();
        }
    }

    /** Maps the file into memory. */
    interface Mapping {
        ByteBuffer of(FileChannel channel) throws IOException;
    }

    /** Marks that are lost when the process ends. */
    public static LeadMarks inMemory() {
        return new LeadMarks(ByteBuffer.allocate(PLACES * PLACE_BYTES));
    }

    /** The calls that were running when the last process ended. They are kept for the next process until {@link #told}. */
    public List<UnfinishedLead> found() {
        return found;
    }

    /** The controller knows what was found: erases it. */
    public synchronized void told() {
        untold.stream().forEach(this::erase);
        taken.andNot(untold);
        untold.clear();
    }

    private List<UnfinishedLead> read() {
        List<UnfinishedLead> leads = new ArrayList<>();
        for (int place = 0; place < PLACES; place++) {
            int at = place * PLACE_BYTES;
            int partition = places.getInt(at + Long.BYTES);
            if ((partition & USED) != 0) {
                untold.set(place);
                leads.add(new UnfinishedLead(
                        places.getLong(at), partition & ~USED, places.getLong(at + Long.BYTES + Integer.BYTES)));
            }
        }
        return List.copyOf(leads);
    }

    /** A call begins; returns the place of its mark, for {@link #ended}. */
    synchronized int begins(Ownership ownership) {
        int place = taken.nextClearBit(0);
        if (place < PLACES) {
            taken.set(place);
            int at = place * PLACE_BYTES;
            places.putLong(at, ownership.partition().resourceId());
            places.putLong(at + Long.BYTES + Integer.BYTES, ownership.epoch());
            // Written last: only then the mark is complete.
            places.putInt(at + Long.BYTES, ownership.partition().number() | USED);
        }
        return place;
    }

    /** The call has returned, or thrown. */
    synchronized void ended(int place) {
        if (place < PLACES) {
            erase(place);
            taken.clear(place);
        }
    }

    private void erase(int place) {
        places.putInt(place * PLACE_BYTES + Long.BYTES, 0);
    }

    /** Erases every mark of this process, because it ends in order. Marks of the last process that the controller does not know stay. */
    @Override
    public synchronized void close() {
        taken.andNot(untold);
        taken.stream().forEach(this::erase);
        untold.clear();
        taken.set(0, PLACES);
    }
}
