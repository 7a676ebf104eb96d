package io.muster.client;

import io.muster.logging.SafeLogger;
import io.muster.metadata.image.resource.KeyMoves;
import io.muster.rpc.v1.AlterResourceRequest;
import io.muster.rpc.v1.CreateResourceReply;

/** Logs that keys move after a resource has grown. Stateless. */
final class GrowthWarning {
    private static final SafeLogger LOG = SafeLogger.of(MusterAdmin.class);

    private GrowthWarning() {}

    /** Returns {@code reply}. */
    static CreateResourceReply logged(AlterResourceRequest request, CreateResourceReply reply) {
        if (request.hasPartitions() && reply.getOffset() >= 0) {
            LOG.warn("{}", KeyMoves.warning(request.getName()));
        }
        return reply;
    }
}
