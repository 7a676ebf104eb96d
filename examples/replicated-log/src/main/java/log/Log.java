package log;

import static java.nio.charset.StandardCharsets.ISO_8859_1;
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
import java.util.function.Consumer;
import java.util.zip.CRC32;

/**
 * One replica's log: a file with a line for each entry, and a copy in memory. Each change is forced to disk. A
 * position is a number of entries. A write that fails closes the log. Thread-safe.
 */
final class Log implements Closeable {
    /** A message, and the epoch of the leader that wrote it. Older files have entries without a checksum. */
    record Entry(long epoch, String message, boolean hasChecksum) {
        Entry(long epoch, String message) {
            this(epoch, message, true);
        }

        byte[] line() {
            return Wire.line(hasChecksum ? List.of(checksum(), "" + epoch, message) : List.of("" + epoch, message));
        }

        private String checksum() {
            CRC32 crc = new CRC32();
            crc.update(new Entry(epoch, message, false).line());
            return "c" + Long.toHexString(crc.getValue());
        }

        static Entry parse(String line) throws CorruptException {
            try {
                List<String> words = Wire.words(line);
                int at = line.startsWith("c") ? 1 : 0;
                Entry entry = new Entry(Long.parseLong(words.get(at)), words.get(at + 1), at == 1);
                if (!new String(entry.line(), ISO_8859_1).equals(line + "\n")) {
                    throw new CorruptException("an entry has a wrong checksum");
                }
                return entry;
            } catch (IllegalArgumentException | IndexOutOfBoundsException e) {
                throw new CorruptException("an entry is malformed");
            }
        }
    }

    /** The file no longer has the entries that were written. */
    static final class CorruptException extends IOException {
        CorruptException(String why) {
            super("the log is corrupt: " + why);
        }
    }

    /** The epoch of an entry and the position after it; 0, 0 for no entry. */
    record End(long epoch, long position) {}

    private final Disk disk;
    private final Consumer<IOException> onFailure;
    private final FileChannel file;
    private final List<Entry> entries = new ArrayList<>();
    private long bytes;

    /** Changes by leaders of lower epochs are refused. */
    private long leaderEpoch;

    Log(Path path, Disk disk, Consumer<IOException> onFailure) throws IOException {
        this.disk = disk;
        this.onFailure = onFailure;
        String text = Files.exists(path) ? Files.readString(path, ISO_8859_1) : "";
        String whole = text.substring(0, text.lastIndexOf('\n') + 1); // a crash may have cut the last line
        for (String line : whole.lines().toList()) {
            entries.add(Entry.parse(line));
        }
        bytes = whole.length();
        file = FileChannel.open(path, CREATE, WRITE);
        write(() -> file.truncate(bytes).force(true));
    }

    synchronized void fence(long epoch) {
        leaderEpoch = Math.max(leaderEpoch, epoch);
    }

    /** Appends as the leader, and returns the new end. */
    synchronized long append(long epoch, List<String> messages) throws IOException {
        List<Entry> more =
                messages.stream().map(message -> new Entry(epoch, message)).toList();
        return append(epoch, entries.size(), more);
    }

    /** Appends what the leader of {@code epoch} has at {@code position}, and returns the new end. */
    synchronized long append(long epoch, long position, List<Entry> more) throws IOException {
        check(epoch);
        if (position != entries.size()) {
            throw new IOException("the log ends at " + entries.size() + ", not at " + position);
        }
        if (!more.isEmpty()) {
            write(() -> {
                long end = bytes;
                for (Entry entry : more) {
                    for (ByteBuffer line = ByteBuffer.wrap(entry.line()); line.hasRemaining(); ) {
                        end += file.write(line, end);
                    }
                }
                file.force(false);
                bytes = end;
            });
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
        write(() -> file.truncate(rest).force(true));
        bytes = rest;
        tail.clear();
    }

    private void write(Disk.Write write) throws IOException {
        try {
            disk.write(write);
        } catch (IOException e) {
            try (file) {
                // After a failed force, the page cache may show entries that the disk lacks.
                disk.write(() -> file.truncate(bytes));
            } catch (IOException again) {
                e.addSuppressed(again);
            }
            onFailure.accept(e);
            throw e;
        }
    }

    boolean isOpen() {
        return file.isOpen();
    }

    private void check(long epoch) throws IOException {
        if (!isOpen()) {
            throw new IOException("the log is closed");
        }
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
        List<Entry> some = new ArrayList<>();
        long chars = 0;
        for (long position = from; position < end; position++) {
            Entry entry = entries.get(Math.toIntExact(position));
            chars += entry.message().length();
            if (chars > Wire.REPLY_CHARS_MAX && !some.isEmpty()) {
                break;
            }
            some.add(entry);
        }
        return some;
    }

    /** Waits until there is an entry at {@code position}, for about {@code ms} at most. */
    synchronized void await(long position, long ms) throws InterruptedException {
        if (entries.size() <= position) {
            wait(ms);
        }
    }

    @Override
    public synchronized void close() throws IOException {
        file.close();
    }
}
