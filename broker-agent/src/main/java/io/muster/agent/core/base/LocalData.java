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
 * @param isDeclared false if the application does not say which partitions it holds
 * @param dropsOrphans whether stored partitions that are no longer assigned to this broker are dropped
 * @param logId the metadata log that the data belongs to; empty if it may join any
 * @param storeLogId persists the id of the first log that is joined, or throws a {@code MusterException}
 * @param createdFiles untracked unless the application declares that {@code stored} is complete
 */
public record LocalData(
        String id,
        List<Partition> stored,
        boolean isDeclared,
        boolean dropsOrphans,
        OptionalLong logId,
        LongConsumer storeLogId,
        CreatedFiles createdFiles) {
    /** Of an application that says nothing about its data. */
    public static final LocalData UNKNOWN =
            new LocalData("", List.of(), false, true, OptionalLong.empty(), logId -> {});

    public LocalData {
        stored = List.copyOf(stored);
    }

    /** Without a declaration that the list is complete. */
    public LocalData(
            String id,
            List<Partition> stored,
            boolean isDeclared,
            boolean dropsOrphans,
            OptionalLong logId,
            LongConsumer storeLogId) {
        this(id, stored, isDeclared, dropsOrphans, logId, storeLogId, CreatedFiles.UNTRACKED);
    }

    /** Declared partitions that are not bound to a log. */
    public LocalData(String id, List<Partition> stored) {
        this(id, stored, true, true, OptionalLong.empty(), logId -> {});
    }
}
