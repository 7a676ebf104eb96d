package io.muster.agent.core.base;

import io.muster.agent.Partition;
import java.util.List;
import java.util.OptionalLong;
import java.util.function.LongConsumer;

/**
 * The application's data as this process has found it.
 *
 * @param id changes whenever the data may have lost writes; empty if the application names none
 * @param stored the partitions that it holds
 * @param listing whether the application has provided {@code stored}
 * @param dropsOrphans whether stored partitions that are no longer assigned to this broker are dropped
 * @param logId the metadata log that the data belongs to; empty if it may join any
 * @param storeLogId persists the id of the first log that is joined, or throws a {@code MusterException}
 * @param createdFiles untracked without a list
 * @param leaveUnused records that the process ends before it has used the data, so that its end is no unclean stop; may throw a
 *     {@code MusterException}
 * @param stamp tells the directory from an older copy of it
 */
public record LocalData(
        String id,
        List<Partition> stored,
        Listing listing,
        boolean dropsOrphans,
        OptionalLong logId,
        LongConsumer storeLogId,
        CreatedFiles createdFiles,
        Runnable leaveUnused,
        DataStamp stamp) {
    /** Of an application that has no data directory. */
    public static final LocalData UNLISTED =
            new LocalData("", List.of(), Listing.MISSING, true, OptionalLong.empty(), logId -> {});

    /** Of a process without data that matters: a plain node, a development cluster or a test. */
    public static final LocalData UNKNOWN = UNLISTED.exempt();

    /** Whether the application lists its stored partitions. */
    public enum Listing {
        /** The list has every partition that is stored. */
        COMPLETE,
        /** There is no list, so the broker may hold no replica that needs one. */
        MISSING,
        /** There is no list, and every replica is assumed to be there. */
        EXEMPT
    }

    public LocalData {
        stored = List.copyOf(stored);
    }

    /** Without a directory that records anything but the log id. */
    public LocalData(
            String id,
            List<Partition> stored,
            Listing listing,
            boolean dropsOrphans,
            OptionalLong logId,
            LongConsumer storeLogId) {
        this(id, stored, listing, dropsOrphans, logId, storeLogId, CreatedFiles.UNTRACKED, () -> {}, DataStamp.NONE);
    }

    /** Declared partitions that are not bound to a log. */
    public LocalData(String id, List<Partition> stored) {
        this(id, stored, Listing.COMPLETE, true, OptionalLong.empty(), logId -> {});
    }

    public boolean isDeclared() {
        return listing == Listing.COMPLETE;
    }

    /** The same data, in a process that needs no list. */
    public LocalData exempt() {
        return isDeclared()
                ? this
                : new LocalData(
                        id, stored, Listing.EXEMPT, dropsOrphans, logId, storeLogId, createdFiles, leaveUnused, stamp);
    }

    public LocalData withStamp(DataStamp other) {
        return new LocalData(id, stored, listing, dropsOrphans, logId, storeLogId, createdFiles, leaveUnused, other);
    }
}
