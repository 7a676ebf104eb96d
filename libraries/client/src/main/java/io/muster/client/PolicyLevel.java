package io.muster.client;

import io.muster.client.transport.ErrorStatus;
import io.muster.error.MusterException;
import io.muster.log.v1.FailurePolicy;
import io.muster.metadata.record.Feature;
import io.muster.metadata.record.LogCodec;
import io.muster.rpc.v1.AdminServiceGrpc.AdminServiceBlockingStub;
import io.muster.rpc.v1.DescribeFeaturesRequest;
import io.muster.rpc.v1.DescribeNodeRequest;
import io.muster.rpc.v1.NodeServiceGrpc;
import java.util.Optional;

/**
 * A controller of an earlier release would store fields of a failure policy that it does not know, so the client checks for it. A controller
 * that knows them checks for itself, against the level that the change would be written at. Stateless.
 */
final class PolicyLevel {
    private PolicyLevel() {}

    /** Returns {@code stub} if the controller knows all fields of {@code policy}; fails like a refused call otherwise. */
    static AdminServiceBlockingStub checked(AdminServiceBlockingStub stub, FailurePolicy policy) {
        if (refusal(policy, LogCodec.FIRST_LEVEL).isPresent()
                && refusal(policy, newestLevel(stub)).isPresent()) {
            int level = stub.describeFeatures(DescribeFeaturesRequest.getDefaultInstance())
                    .getFormatLevel();
            refusal(policy, level).ifPresent(refusal -> {
                throw ErrorStatus.of(refusal, "");
            });
        }
        return stub;
    }

    private static int newestLevel(AdminServiceBlockingStub stub) {
        return NodeServiceGrpc.newBlockingStub(stub.getChannel())
                .withDeadline(stub.getCallOptions().getDeadline())
                .describeNode(DescribeNodeRequest.getDefaultInstance())
                .getMaxFormatLevel();
    }

    private static Optional<MusterException> refusal(FailurePolicy policy, int level) {
        try {
            Feature.requireFor(policy, level);
            return Optional.empty();
        } catch (MusterException e) {
            return Optional.of(e);
        }
    }
}
