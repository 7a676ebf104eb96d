package io.muster.voter;

import io.muster.controller.lease.DataStamps;
import io.muster.controller.lease.DataStamps.Stamp;
import io.muster.metadata.image.MetadataImage;
import io.muster.task.Periodic;
import java.nio.file.Path;
import java.util.function.Supplier;

/** Keeps a voter's {@link DataStamps} in a file, so that they survive a restart of the whole cluster. Thread-safe. */
final class StoredDataStamps implements AutoCloseable {
    private static final long INTERVAL_MS = 2_000;

    private final TripleFile file;
    private final DataStamps stamps;
    private final Supplier<MetadataImage> image;
    private final Periodic saving = new Periodic("the saving of the data stamps", this::save, () -> INTERVAL_MS);
    private boolean isRunning;
    private boolean isClosed;

    /** Adds the stored stamps to {@code stamps}. */
    StoredDataStamps(Path file, DataStamps stamps, Supplier<MetadataImage> image) {
        this.file = new TripleFile(file);
        this.stamps = stamps;
        this.image = image;
        this.file.read(
                line -> stamps.add(new Stamp(line.node(), line.first(), line.second())),
                "the running brokers will report their stamps again");
    }

    /** Call it when the voter has loaded its log. */
    synchronized void start() {
        isRunning = !isClosed;
        saving.start(INTERVAL_MS);
    }

    private synchronized void save() {
        if (isRunning) {
            file.save(stamps.retain(image.get()).stream()
                    .map(stamp -> new TripleFile.Line(stamp.broker(), stamp.brokerEpoch(), stamp.value())));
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
