package log;

import static java.nio.charset.StandardCharsets.UTF_8;
import static java.nio.file.StandardOpenOption.CREATE;
import static java.nio.file.StandardOpenOption.WRITE;

import java.io.Closeable;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.channels.FileChannel;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;

/**
 * One replica's log: a file with a line for each entry, and a copy in memory. Each change is forced to disk. A
 * position is a number of entries. Thread-safe.
 */
final class Log implements Closeable {
    /** A message, and the epoch of the leader that wrote it. */
    record Entry(long epoch, String message) {
        byte[] line() {
            return Wire.line(List.of(Long.toString(epoch), message));
        }
    }

    /** The epoch of an entry and the position after it; 0, 0 for no entry. */
    record End(long epoch, long position) {}

    private final FileChannel file;
    private final List<Entry> entries = new ArrayList<>();
    private long bytes;

    /** Changes by leaders of lower epochs are refused. */
    private long leaderEpoch;

    Log(Path path) throws IOException {
        String text = Files.exists(path) ? Files.readString(path, UTF_8) : "";
        String whole = text.substring(0, text.lastIndexOf('\n') + 1); // a crash may have cut the last line
        whole.lines()
                .map(Wire::words)
                .forEach(words -> entries.add(new Entry(Long.parseLong(words.get(0)), words.get(1))));
        bytes = whole.length();
        file = FileChannel.open(path, CREATE, WRITE);
        file.truncate(bytes).force(true);
    }

    synchronized void fence(long epoch) {
        leaderEpoch = Math.max(leaderEpoch, epoch);
    }

    /** Appends as the leader, and returns the new end. */
    synchronized long append(long epoch, String message) throws IOException {
        return append(epoch, entries.size(), List.of(new Entry(epoch, message)));
    }

    /** Appends what the leader of {@code epoch} has at {@code position}, and returns the new end. */
    synchronized long append(long epoch, long position, List<Entry> more) throws IOException {
        check(epoch);
        if (position != entries.size()) {
            throw new IOException("the log ends at " + entries.size() + ", not at " + position);
        }
        file.truncate(bytes); // an append that failed may have left some
        long end = bytes;
        for (Entry entry : more) {
            for (ByteBuffer line = ByteBuffer.wrap(entry.line()); line.hasRemaining(); ) {
                end += file.write(line, end);
            }
        }
        if (!more.isEmpty()) {
            file.force(false);
            bytes = end;
            entries.addAll(more);
            notifyAll();
        }
        return entries.size();
    }

    /** Removes the entries from {@code position} on, because the leader of {@code epoch} does not have them. */
    synchronized void truncate(long epoch, long position) throws IOException {
        check(epoch);
        List<Entry> tail = entries.subList((int) position, entries.size());
        long rest =
                bytes - tail.stream().mapToLong(entry -> entry.line().length).sum();
        file.truncate(rest).force(true);
        bytes = rest;
        tail.clear();
    }

    private void check(long epoch) throws IOException {
        if (epoch < leaderEpoch) {
            throw new IOException("leader epoch " + epoch + " is fenced by " + leaderEpoch);
        }
    }

    synchronized End end() {
        return endOf(Long.MAX_VALUE);
    }

    /** The last entry of {@code epoch}, or else of the highest epoch below it. */
    synchronized End endOf(long epoch) {
        int position = entries.size();
        while (position > 0 && entries.get(position - 1).epoch() > epoch) {
            position--;
        }
        return new End(position == 0 ? 0 : entries.get(position - 1).epoch(), position);
    }

    /** Some of the entries from {@code from} up to {@code to}, as many as fit into one reply. */
    synchronized List<Entry> read(long from, long to) {
        long end = Math.min(Math.min(to, entries.size()), from + Wire.ENTRIES_MAX);
        return from < end ? List.copyOf(entries.subList((int) from, (int) end)) : List.of();
    }

    /** Waits until there is an entry at {@code position}, for about {@code ms} at most. */
    synchronized void await(long position, long ms) throws InterruptedException {
        if (entries.size() <= position) {
            wait(ms);
        }
    }

    @Override
    public void close() throws IOException {
        file.close();
    }
}
