package io.muster.agent.core.base;

import io.muster.agent.Partition;
import java.util.Collection;

/**
 * Remembers across restarts which partitions have had files in the data directory, if the application lists them. The metadata
 * cannot tell: a new partition has a leader and ready replicas before any {@code prepare}. No method blocks.
 */
public interface CreatedFiles {
    /** For a process without a list, or without a directory for the record. */
    CreatedFiles UNTRACKED = new CreatedFiles() {
        @Override
        public boolean contains(Partition partition, boolean ifUnknown) {
            return false;
        }

        @Override
        public void reset(Collection<Partition> partitions) {}

        @Override
        public void set(Partition partition, boolean isCreated) {}
    };

    /** @param ifUnknown the result if the previous process has kept no record */
    boolean contains(Partition partition, boolean ifUnknown);

    /** Replaces the record. Called once in each process, before {@link #set}. */
    void reset(Collection<Partition> partitions);

    void set(Partition partition, boolean isCreated);
}
