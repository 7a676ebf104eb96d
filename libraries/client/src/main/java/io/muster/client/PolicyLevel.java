package io.muster.client;

import io.muster.client.transport.ErrorStatus;
import io.muster.error.MusterException;
import io.muster.log.v1.FailurePolicy;
import io.muster.metadata.record.Feature;
import io.muster.rpc.v1.AdminServiceGrpc.AdminServiceBlockingStub;
import io.muster.rpc.v1.DescribeFeaturesRequest;

/** A controller of release 67b1080a would store fields of a failure policy that it does not know, so the client checks first. Stateless. */
final class PolicyLevel {
    private PolicyLevel() {}

    /** Returns {@code stub} if the cluster's format level can hold {@code policy}; fails like a refused call otherwise. */
    static AdminServiceBlockingStub checked(AdminServiceBlockingStub stub, FailurePolicy policy) {
        if (policy.hasReleaseTimeoutMs()
                || policy.hasServeWithoutQuorum()
                || policy.hasReplicated()
                || policy.hasLeadTimeoutMs()
                || policy.hasPrepareTimeoutMs()) {
            int level = stub.describeFeatures(DescribeFeaturesRequest.getDefaultInstance())
                    .getFormatLevel();
            try {
                Feature.requireFor(policy, level);
            } catch (MusterException refusal) {
                throw ErrorStatus.of(refusal, "");
            }
        }
        return stub;
    }
}
