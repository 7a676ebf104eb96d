package io.muster.agent.core;

import io.muster.agent.Partition;
import java.util.List;

/**
 * The application's data as this process has found it.
 *
 * @param id changes whenever the data may have lost writes; empty if the application names none
 * @param stored the partitions that it holds; those that are no longer assigned to this broker are dropped
 */
public record LocalData(String id, List<Partition> stored) {
    /** Of an application that says nothing about its data. */
    public static final LocalData UNKNOWN = new LocalData("", List.of());

    public LocalData {
        stored = List.copyOf(stored);
    }
}
