package io.muster.it.store;

import io.muster.it.history.DataEvent;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.util.BitSet;
import java.util.HexFormat;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;

/** The events of all brokers in one file, one per line. Only the checks read it. The caller holds the lock of {@link StoreFiles}. */
final class Journal {
    private final Path file;

    Journal(Path file) {
        this.file = file;
    }

    void add(DataEvent event) throws IOException {
        StringBuilder line =
                new StringBuilder(event.kind() + " " + event.partition() + " " + event.broker() + " " + event.number());
        event.copies()
                .forEach((broker, writes) ->
                        line.append(" " + broker + " " + HexFormat.of().formatHex(writes.toByteArray())));
        Files.writeString(file, line + "\n", StandardOpenOption.CREATE, StandardOpenOption.APPEND);
    }

    List<DataEvent> read() throws IOException {
        return Files.exists(file)
                ? Files.readAllLines(file).stream().map(Journal::parse).toList()
                : List.of();
    }

    private static DataEvent parse(String line) {
        String[] words = line.split(" ", -1);
        Map<Integer, BitSet> copies = new TreeMap<>();
        for (int i = 4; i < words.length; i += 2) {
            copies.put(Integer.parseInt(words[i]), BitSet.valueOf(HexFormat.of().parseHex(words[i + 1])));
        }
        return new DataEvent(
                DataEvent.Kind.valueOf(words[0]),
                words[1],
                Integer.parseInt(words[2]),
                Long.parseLong(words[3]),
                copies);
    }
}
