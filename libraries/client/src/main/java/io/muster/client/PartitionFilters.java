package io.muster.client;

import io.muster.error.ErrorCode;
import io.muster.error.MusterException;
import io.muster.rpc.v1.ListPartitionsReply;
import io.muster.rpc.v1.ListPartitionsRequest;
import io.muster.rpc.v1.PartitionInfo;

/** Detects a controller of an earlier release, which ignores the filters that it does not know. Stateless. */
final class PartitionFilters {
    private PartitionFilters() {}

    /** @throws MusterException FAILED_PRECONDITION if the controller has ignored a filter of the request */
    static ListPartitionsReply checkApplied(ListPartitionsRequest request, ListPartitionsReply piece) {
        for (PartitionInfo partition : piece.getPartitionsList()) {
            if (!partition.hasObserved()) {
                reject(request.getUnserved(), "unserved");
                reject(request.getFailing(), "failing");
                // An earlier release that knows this filter returns only partitions of replicated resources.
                reject(request.getUnderReplicated() && partition.getMinReady() == 0, "under-replicated");
            }
        }
        return piece;
    }

    private static void reject(boolean isIgnored, String filter) {
        if (isIgnored) {
            throw new MusterException(
                    ErrorCode.FAILED_PRECONDITION,
                    "The controller's version cannot list " + filter + " partitions. Upgrade it, or omit the filter.");
        }
    }
}
