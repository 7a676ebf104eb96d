package io.muster.metadata.record;

import io.muster.log.v1.Batch;
import io.muster.log.v1.Record;
import io.muster.log.v1.SnapshotChunk;
import io.muster.log.v1.SnapshotHeader;
import java.util.List;
import java.util.Optional;
import java.util.stream.IntStream;
import org.jspecify.annotations.Nullable;

/**
 * Converts batches and snapshots for a reader of an older format level. The result has the same offsets, brokers, resources, leaders and ready
 * sets. It lacks what the later levels added, so it must never be stored. Immutable.
 *
 * <p>Clients do not register, so {@code features finalize} cannot wait for them. A voter converts the feed for each client instead. The
 * conversion is stateless, so a watch continues through a finalize, and resumes on any voter. Brokers and backups get the log's own level.
 */
public final class DownConverter {

    /** Changes nothing. */
    public static final DownConverter NONE = new DownConverter(LogCodec.NEWEST_LEVEL, false);

    private final int level;
    /** Newest first. */
    private final List<DownStep> steps;

    private final boolean omitsCheckpoints;

    private DownConverter(int level, boolean omitsCheckpoints) {
        this.level = level;
        this.omitsCheckpoints = omitsCheckpoints;
        this.steps = IntStream.iterate(LogCodec.NEWEST_LEVEL, from -> from > level, from -> from - 1)
                .mapToObj(DownStep::from)
                .toList();
    }

    /** @param readerLevel the newest level that the reader knows: {@link LogCodec#OLDEST_RUNNING_LEVEL} or higher, also above this version's */
    public static DownConverter to(int readerLevel) {
        return readerLevel >= LogCodec.NEWEST_LEVEL ? NONE : new DownConverter(readerLevel, false);
    }

    /** Also omits checkpoints, which do not affect routes. */
    public DownConverter withoutCheckpoints() {
        return new DownConverter(level, true);
    }

    /** The format level of the results. */
    public int level() {
        return level;
    }

    /**
     * A batch that loses all its records still takes its offset. A format level record keeps its value: readers accept any level there but
     * reject a decrease.
     */
    public Batch convert(Batch batch) {
        if (steps.isEmpty() && batch.getRecordsList().stream().noneMatch(this::omits)) {
            return batch;
        }
        Batch.Builder converted = batch.toBuilder().clearRecords();
        steps.forEach(step -> step.batch(converted));
        for (Record record : batch.getRecordsList()) {
            Record.Builder edited = record.toBuilder();
            steps.forEach(step -> step.record(edited));
            if (!omits(record) && edited.getFactCase() != Record.FactCase.FACT_NOT_SET) {
                converted.addRecords(edited);
            }
        }
        return converted.build();
    }

    private boolean omits(Record record) {
        return omitsCheckpoints && record.hasCheckpoints();
    }

    /** Also lowers the header's level, because readers reject a snapshot above their own. */
    public SnapshotHeader convert(SnapshotHeader header) {
        if (steps.isEmpty()) {
            return header;
        }
        SnapshotHeader.Builder edited = header.toBuilder().setFormatLevel(Math.min(level, header.getFormatLevel()));
        steps.forEach(step -> step.header(edited));
        return edited.build();
    }

    /** Empty if the reader does not get this type of chunk. */
    public Optional<SnapshotChunk> convert(SnapshotChunk chunk) {
        if (omitsCheckpoints && chunk.hasCheckpoints()) {
            return Optional.empty();
        }
        if (steps.isEmpty()) {
            return Optional.of(chunk);
        }
        SnapshotChunk.Builder edited = chunk.toBuilder();
        steps.forEach(step -> step.chunk(edited));
        return edited.getContentCase() == SnapshotChunk.ContentCase.CONTENT_NOT_SET
                ? Optional.empty()
                : Optional.of(edited.build());
    }

    @Override
    public boolean equals(@Nullable Object other) {
        return other instanceof DownConverter that && level == that.level && omitsCheckpoints == that.omitsCheckpoints;
    }

    @Override
    public int hashCode() {
        return 2 * level + (omitsCheckpoints ? 1 : 0);
    }
}
