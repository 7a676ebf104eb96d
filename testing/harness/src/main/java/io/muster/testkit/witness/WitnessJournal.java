package io.muster.testkit.witness;

import io.muster.error.ErrorCode;
import io.muster.error.MusterException;
import io.muster.text.OneLine;
import java.io.IOException;
import java.io.RandomAccessFile;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import org.jspecify.annotations.Nullable;

/**
 * A file to which the owners of all partitions append a line for each effect, and what it proves. It is to any program
 * what the {@link WitnessSink} is to the witness workload, with the same rules. The order of the lines is the order of
 * the effects; all nodes must run on one host, because the times in the lines are compared. Lines that were there before
 * are ignored. Not thread-safe.
 */
public final class WitnessJournal implements AutoCloseable {
    /** The largest number of proofs that are kept. Further ones are counted. */
    private static final int MAX_KEPT = 100;

    private static final int MAX_CHUNK = 1 << 20;
    private static final int MAX_QUOTED_CHARS = 200;
    /** A time that is further from now is not from the clock of this machine. */
    private static final long MAX_AGE_NANOS = Duration.ofHours(1).toNanos();

    /** The latest accepted effects for a partition. */
    private record Latest(JournalLine first, JournalLine last) {}

    private final Path path;
    private final RandomAccessFile file;
    private final boolean fenced;
    private final WitnessLedger ledger = new WitnessLedger();
    private final Map<WitnessedPartition, Latest> latest = new HashMap<>();
    private final List<StaleEffect> stale = new ArrayList<>();
    private long position;
    private long changesOfOwner;
    private long staleCount;
    private long late;
    private long unreadable;
    private @Nullable JournalGap longestGap;

    private WitnessJournal(Path path, RandomAccessFile file, boolean fenced) throws IOException {
        this.path = path;
        this.file = file;
        this.fenced = fenced;
        this.position = file.length();
    }

    /**
     * Opens the journal, and creates the file if there is none.
     *
     * @param fenced whether the program's storage compares epochs. Then an effect with a lower epoch must never follow one
     *     with a higher; otherwise no owner may begin an effect after the next one has begun
     */
    public static WitnessJournal open(Path path, boolean fenced) {
        try {
            return new WitnessJournal(path, new RandomAccessFile(path.toFile(), "rw"), fenced);
        } catch (IOException e) {
            throw new MusterException(
                    ErrorCode.INVALID_ARGUMENT, "The journal cannot be opened: " + e.getMessage() + ".", e);
        }
    }

    /**
     * Reads the lines that have been appended since the last call.
     *
     * @return the stale effects among them
     * @throws MusterException if the file became shorter, or its first lines are no effects
     */
    public List<StaleEffect> read() {
        int known = stale.size();
        try {
            while (readChunk()) {
                // until the last whole line
            }
        } catch (IOException e) {
            throw new MusterException(
                    ErrorCode.FAILED_PRECONDITION, "The journal " + path + " cannot be read: " + e.getMessage(), e);
        }
        return List.copyOf(stale.subList(known, stale.size()));
    }

    private boolean readChunk() throws IOException {
        long length = file.length();
        if (length < position) {
            throw new MusterException(
                    ErrorCode.FAILED_PRECONDITION,
                    "The journal " + path + " became shorter: the program must open it for appending, because all nodes"
                            + " write to it.");
        }
        byte[] chunk = new byte[(int) Math.min(MAX_CHUNK, length - position)];
        file.seek(position);
        file.readFully(chunk);
        int end = chunk.length;
        while (end > 0 && chunk[end - 1] != '\n') {
            end--;
        }
        if (end == 0 && chunk.length == MAX_CHUNK) {
            end = MAX_CHUNK; // no line is that long
        }
        position += end;
        new String(chunk, 0, end, StandardCharsets.UTF_8).lines().forEach(this::add);
        return end > 0;
    }

    private void add(String text) {
        JournalLine line;
        try {
            line = JournalLine.parse(text);
            if (Math.abs(System.nanoTime() - line.askedNanos()) > MAX_AGE_NANOS) {
                throw new IllegalArgumentException(
                        "the time in '" + text + "' is not from System.nanoTime() on this machine");
            }
        } catch (IllegalArgumentException e) {
            unreadable++;
            if (latest.isEmpty()) {
                throw new MusterException(
                        ErrorCode.FAILED_PRECONDITION,
                        "The journal " + path + " cannot be used: "
                                + OneLine.of(String.valueOf(e.getMessage()), MAX_QUOTED_CHARS)
                                + ". docs/testkit.md shows how to write a line.",
                        e);
            }
            return; // a killed process may leave half a line
        }
        judge(line);
    }

    private void judge(JournalLine line) {
        Latest before = latest.get(line.partition());
        long overlaps = ledger.totals().overlaps();
        boolean accepted = ledger.beat(line.node(), line.beat(), line.askedNanos());
        boolean isOverlap = ledger.totals().overlaps() > overlaps;
        if (before == null) {
            latest.put(line.partition(), new Latest(line, line));
            return;
        }
        if (fenced ? !accepted : isOverlap) {
            staleCount++;
            if (stale.size() < MAX_KEPT) {
                stale.add(proof(before, line, accepted));
            }
        } else if (!accepted) {
            late++;
        }
        if (accepted) {
            accept(before, line);
        }
    }

    /** @param accepted true if the former owner's effect came before {@code line}, although it began later */
    private StaleEffect proof(Latest before, JournalLine line, boolean accepted) {
        JournalLine owner = accepted ? line : before.first();
        JournalLine former = accepted ? before.last() : line;
        String sentence = "%s: node %d acted with epoch %d %safter node %d had acted with epoch %d"
                .formatted(
                        line.partition(),
                        former.node(),
                        former.epoch(),
                        fenced ? "" : "%.1f ms ".formatted((former.askedNanos() - owner.askedNanos()) / 1e6),
                        owner.node(),
                        owner.epoch());
        return new StaleEffect(sentence, owner.text(), former.text());
    }

    private void accept(Latest before, JournalLine line) {
        long gap = line.askedNanos() - before.last().askedNanos();
        if (longestGap == null || gap > longestGap.nanos()) {
            longestGap = new JournalGap(line.partition(), gap, before.last().text(), line.text());
        }
        boolean isNewOwner = line.epoch() > before.last().epoch();
        changesOfOwner += isNewOwner ? 1 : 0;
        latest.put(line.partition(), new Latest(isNewOwner ? line : before.first(), line));
    }

    /** How many partitions of {@code resource} had an effect that began at or after {@code sinceNanos}. */
    public int servedSince(String resource, long sinceNanos) {
        return (int) latest.values().stream()
                .map(Latest::last)
                .filter(line -> line.partition().resource().equals(resource) && line.askedNanos() - sinceNanos >= 0)
                .count();
    }

    /** The longest gap that ended since the last call; empty if no partition acted twice. */
    public Optional<JournalGap> takeLongestGap() {
        Optional<JournalGap> longest = Optional.ofNullable(longestGap);
        longestGap = null;
        return longest;
    }

    /** Counts since the journal was opened. */
    public JournalTotals totals() {
        return new JournalTotals(
                ledger.totals().accepted() + ledger.totals().refused(), changesOfOwner, staleCount, late, unreadable);
    }

    @Override
    public void close() {
        try {
            file.close();
        } catch (IOException e) {
            throw new MusterException(ErrorCode.INTERNAL, "Closing the journal " + path + " failed.", e);
        }
    }
}
