package io.muster.it.store;

import io.muster.agent.Partition;
import io.muster.it.history.DataEvent;
import io.muster.it.history.DataEvent.Kind;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.channels.FileChannel;
import java.nio.channels.FileLock;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardCopyOption;
import java.nio.file.StandardOpenOption;
import java.util.ArrayList;
import java.util.BitSet;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.stream.Stream;

/**
 * The files of all brokers of a store. The copy of "orders/3" on broker 2 is {@code orders/3/copy-2}, with the number of one write on each
 * line. One lock orders all changes of all processes, and every change leaves valid files if its process is killed.
 *
 * <p>The public methods are for tests, and are thread-safe. The others must run inside {@link #locked}.
 */
public final class StoreFiles {
    private static final String COPY = "copy-";
    /** A file lock excludes other processes, but not other threads. */
    private static final Object THREADS = new Object();

    interface Action<T> {
        T run() throws IOException;
    }

    private final Path root;
    private final Journal journal;

    /** Uses an existing directory. */
    public StoreFiles(Path root) {
        this.root = root;
        this.journal = new Journal(root.resolve("journal"));
    }

    public Path root() {
        return root;
    }

    /** Everything that has happened so far, in order. */
    public List<DataEvent> events() {
        return locked(journal::read);
    }

    /** The writes in every copy, by partition and broker. */
    public Map<String, Map<Integer, BitSet>> copies() {
        return locked(() -> {
            Map<String, Map<Integer, BitSet>> all = new TreeMap<>();
            for (String partition : partitions()) {
                all.put(partition, copiesOf(partition));
            }
            return all;
        });
    }

    /** The partitions of which the broker has a copy. */
    public List<Partition> stored(int broker) {
        return locked(() -> {
            List<Partition> stored = new ArrayList<>();
            for (String partition : partitions()) {
                if (exists(partition, broker)) {
                    String[] parts = partition.split("/", 2);
                    long id = Long.parseLong(Files.readString(idFile(parts[0])));
                    stored.add(new Partition(parts[0], id, Integer.parseInt(parts[1])));
                }
            }
            return stored;
        });
    }

    /** The directory for Muster's own files about the broker's copies. It is created if necessary. */
    public Path dataDirectory(int broker) {
        return locked(() -> Files.createDirectories(dataPath(broker)));
    }

    private Path dataPath(int broker) {
        return root.resolveSibling(root.getFileName() + "-data-" + broker);
    }

    /** Destroys all copies of a broker that is down, and empties its data directory. */
    public void loseDisk(int broker) {
        locked(() -> {
            for (String partition : partitions()) {
                delete(Kind.DISK_LOST, partition, broker);
            }
            for (Path file : list(Files.createDirectories(dataPath(broker)))) {
                Files.delete(file);
            }
            return true;
        });
    }

    /** Applies to the running process of the broker, and to later ones. */
    public void setFault(int broker, PrepareFault fault) {
        try {
            replace(faultFile(broker), fault.name());
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }

    /** Needs no lock. */
    PrepareFault fault(int broker) throws IOException {
        Path file = faultFile(broker);
        return Files.exists(file) ? PrepareFault.valueOf(Files.readString(file)) : PrepareFault.NONE;
    }

    private Path faultFile(int broker) {
        return root.resolve("fault-" + broker);
    }

    <T> T locked(Action<T> action) {
        synchronized (THREADS) {
            try (FileChannel file = FileChannel.open(
                            root.resolve("lock"), StandardOpenOption.CREATE, StandardOpenOption.WRITE);
                    FileLock unused = file.lock()) {
                return action.run();
            } catch (IOException e) {
                throw new UncheckedIOException(e);
            }
        }
    }

    /** Records the id of the partition's resource, which the names of the files lack. Returns the partition's name. */
    String register(Partition partition) throws IOException {
        replace(idFile(partition.resource()), Long.toString(partition.resourceId()));
        return partition.toString();
    }

    private Path idFile(String resource) {
        return root.resolve("id-" + resource);
    }

    boolean exists(String partition, int broker) {
        return Files.exists(copyFile(partition, broker));
    }

    void createIfAbsent(String partition, int broker) throws IOException {
        Files.createDirectories(root.resolve(partition));
        Files.writeString(copyFile(partition, broker), "", StandardOpenOption.CREATE, StandardOpenOption.APPEND);
    }

    void copyFromLeader(String partition, Term term, int broker) throws IOException {
        replace(copyFile(partition, broker), Files.readString(copyFile(partition, term.leader())));
        journal.add(new DataEvent(Kind.COPIED, partition, broker, term.epoch(), Map.of()));
    }

    /** Appends a new write to the copies of {@code brokers}, and then acknowledges it. */
    void write(String partition, int leader, Iterable<Integer> brokers) throws IOException {
        Path counter = root.resolve(partition).resolve("writes");
        long write = Files.size(Files.writeString(counter, ".", StandardOpenOption.CREATE, StandardOpenOption.APPEND));
        for (int broker : brokers) {
            Files.writeString(copyFile(partition, broker), write + "\n", StandardOpenOption.APPEND);
        }
        journal.add(new DataEvent(Kind.ACKNOWLEDGED, partition, leader, write, Map.of()));
    }

    /** Returns false if the broker has no copy. */
    boolean delete(Kind why, String partition, int broker) throws IOException {
        if (exists(partition, broker)) {
            journal.add(new DataEvent(why, partition, broker, 0, copiesOf(partition)));
        }
        return Files.deleteIfExists(copyFile(partition, broker));
    }

    void recordLeader(String partition, int broker, long epoch) throws IOException {
        journal.add(new DataEvent(Kind.LED, partition, broker, epoch, copiesOf(partition)));
    }

    Term term(String partition) throws IOException {
        Path file = root.resolve(partition).resolve("term");
        return Files.exists(file) ? Term.parse(Files.readString(file)) : Term.NONE;
    }

    void setTerm(String partition, Term term) throws IOException {
        replace(root.resolve(partition).resolve("term"), term.format());
    }

    private Path copyFile(String partition, int broker) {
        return root.resolve(partition).resolve(COPY + broker);
    }

    private List<String> partitions() throws IOException {
        List<Path> resources = list(root).stream().filter(Files::isDirectory).toList();
        Stream.Builder<String> partitions = Stream.builder();
        for (Path resource : resources) {
            list(resource)
                    .forEach(partition ->
                            partitions.add(root.relativize(partition).toString()));
        }
        return partitions.build().toList();
    }

    private Map<Integer, BitSet> copiesOf(String partition) throws IOException {
        Map<Integer, BitSet> copies = new TreeMap<>();
        for (Path file : list(root.resolve(partition))) {
            String name = String.valueOf(file.getFileName());
            if (name.startsWith(COPY)) {
                BitSet writes = new BitSet();
                Files.readAllLines(file).forEach(line -> writes.set(Integer.parseInt(line)));
                copies.put(Integer.parseInt(name.substring(COPY.length())), writes);
            }
        }
        return copies;
    }

    private static List<Path> list(Path directory) throws IOException {
        try (Stream<Path> files = Files.list(directory)) {
            return files.toList();
        }
    }

    private static void replace(Path file, String text) throws IOException {
        Path next = Files.writeString(file.resolveSibling("next-" + file.getFileName()), text);
        Files.move(next, file, StandardCopyOption.ATOMIC_MOVE);
    }
}
