package io.muster.voter;

import io.muster.controller.lease.DataStamps;
import io.muster.controller.lease.DataStamps.Stamp;
import io.muster.logging.SafeLogger;
import io.muster.metadata.image.MetadataImage;
import io.muster.metadata.storage.DurableFiles;
import io.muster.task.Periodic;
import io.muster.text.SavedText;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.function.Supplier;
import java.util.regex.Pattern;
import java.util.stream.Collectors;

/** Keeps a voter's {@link DataStamps} in a file, so that they survive a restart of the whole cluster. Thread-safe. */
final class StoredDataStamps implements AutoCloseable {
    private static final SafeLogger LOG = SafeLogger.of(StoredDataStamps.class);
    private static final long INTERVAL_MS = 2_000;
    private static final Pattern LINE = Pattern.compile("(?m)^(\\d{1,10}) (\\d{1,19}) (\\d{1,19})$");

    private final Path file;
    private final DataStamps stamps;
    private final Supplier<MetadataImage> image;
    private final Periodic saving = new Periodic("the saving of the data stamps", this::save, () -> INTERVAL_MS);
    private String saved = "";
    private boolean isRunning;
    private boolean isClosed;
    private boolean hasFailed;

    /** Adds the stored stamps to {@code stamps}. */
    StoredDataStamps(Path file, DataStamps stamps, Supplier<MetadataImage> image) {
        this.file = file;
        this.stamps = stamps;
        this.image = image;
        try {
            saved = Files.exists(file) ? SavedText.decode(SavedText.bytes(file)) : "";
            LINE.matcher(saved)
                    .results()
                    .forEach(line -> stamps.add(new Stamp(
                            Integer.parseInt(line.group(1)),
                            Long.parseLong(line.group(2)),
                            Long.parseLong(line.group(3)))));
        } catch (IOException | NumberFormatException e) {
            LOG.warn("Could not read {}; the running brokers will report their stamps again: {}", file, e.toString());
        }
    }

    /** Call it when the voter has loaded its log. */
    synchronized void start() {
        isRunning = !isClosed;
        saving.start(INTERVAL_MS);
    }

    private synchronized void save() {
        if (!isRunning) {
            return;
        }
        String text = stamps.retain(image.get()).stream()
                .map(stamp -> stamp.broker() + " " + stamp.brokerEpoch() + " " + stamp.value() + "\n")
                .collect(Collectors.joining());
        if (text.equals(saved)) {
            return;
        }
        try {
            DurableFiles.write(file, text.getBytes(StandardCharsets.UTF_8));
            saved = text;
            hasFailed = false;
        } catch (IOException e) {
            if (!hasFailed) {
                LOG.warn("Could not write {}, will retry: {}", file, e.toString());
            }
            hasFailed = true;
        }
    }

    /** Saves once more. No write starts afterwards, because another process may use the directory. */
    @Override
    public synchronized void close() {
        saving.close();
        save();
        isRunning = false;
        isClosed = true;
    }
}
