package io.muster.agent;

import java.util.Objects;
import org.jspecify.annotations.Nullable;

/**
 * Identifies one partition, the unit of work.
 *
 * @param resource the resource's name
 * @param resourceId the resource's id; a resource that is deleted and created again with the same name has a new one
 * @param number the partition's number in the resource, from 0
 */
public record Partition(String resource, long resourceId, int number) {
    @Override
    public boolean equals(@Nullable Object other) {
        return other instanceof Partition that
                && number == that.number
                && resourceId == that.resourceId
                && Objects.equals(resource, that.resource);
    }

    // The default hash codes of large resources with similar names and ids overlap almost completely.
    @Override
    public int hashCode() {
        return Long.hashCode(resourceId * 0x9E3779B97F4A7C15L) + number;
    }

    /** "orders/3". */
    @Override
    public String toString() {
        return resource + "/" + number;
    }
}
