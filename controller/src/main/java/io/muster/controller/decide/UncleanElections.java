package io.muster.controller.decide;

import io.muster.metadata.image.Applied;
import io.muster.metadata.image.Generation;
import io.muster.metadata.image.PartitionState;
import java.util.List;

/** Reads the unclean elections of a batch. Stateless. */
public final class UncleanElections {
    private UncleanElections() {}

    /** The partitions that may have lost writes, as they were before. Only a replicated partition can be known to have had none. */
    public static List<PartitionState> ofWritten(Applied applied) {
        return applied.batch().getRecordsList().stream()
                .flatMap(record -> record.getUncleanElection().getSlotsList().stream())
                .map(applied.before()::partitionAt)
                .filter(state -> state.isWritten()
                        || !state.resource().isReplicated()
                        || Generation.isUnconfirmed(state, applied.offset()))
                .toList();
    }
}
