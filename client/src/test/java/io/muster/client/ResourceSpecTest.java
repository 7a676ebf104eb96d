package io.muster.client;

import static org.assertj.core.api.Assertions.assertThat;

import io.muster.log.v1.FailurePolicy;
import io.muster.log.v1.OwnershipMode;
import io.muster.log.v1.ProofOfDeath;
import io.muster.log.v1.StateKind;
import io.muster.rpc.v1.CreateResourceRequest;
import io.muster.rpc.v1.ResourceInfo;
import java.time.Duration;
import java.util.Map;
import org.junit.jupiter.api.Test;

class ResourceSpecTest {
    @Test
    void carriesEveryPolicyIntoTheRequest() {
        ResourceSpec spec = ResourceSpec.of(4, 3)
                .replicated(2)
                .servedWithoutQuorum()
                .withUncleanElection()
                .replacementDelay(Duration.ofMinutes(1))
                .releaseTimeout(Duration.ofSeconds(5))
                .leadTimeout(Duration.ofSeconds(90))
                .prepareTimeout(Duration.ofHours(1))
                .weighing(200)
                .colocatedWith("a")
                .keptApartFrom("b")
                .withoutProofOfDeath()
                .onBrokersWith(Map.of("disk", "ssd"))
                .property("retention", "7d");

        CreateResourceRequest request = spec.toRequest("log").build();

        assertThat(request.getAllFields())
                .as("all but the options")
                .hasSize(CreateResourceRequest.getDescriptor().getFields().size() - 1);
        assertThat(request.getFailures().getAllFields())
                .hasSameSizeAs(FailurePolicy.getDescriptor().getFields());
        assertThat(request.getStateKind()).isEqualTo(StateKind.STATE_DURABLE);
        assertThat(request.getOwnership()).isEqualTo(OwnershipMode.TOKEN_FENCED);
        assertThat(request.getFailures().getReplacementDelayMs()).isEqualTo(60_000);
        assertThat(request.getFailures().getReleaseTimeoutMs()).isEqualTo(5000);
        assertThat(request.getFailures().getLeadTimeoutMs()).isEqualTo(90_000);
        assertThat(request.getFailures().getPrepareTimeoutMs()).isEqualTo(3_600_000);
        assertThat(request.getColocateWith() + request.getApartFrom()).isEqualTo("ab");
    }

    @Test
    void aStoredResourceDiffersFromASpecThatTrustsTheProofButDoesNotConflict() {
        ResourceInfo stored = ResourceInfo.newBuilder()
                .setPartitions(4)
                .setReplicas(2)
                .setStateKind(StateKind.STATE_NONE)
                .setOwnership(OwnershipMode.LEASED)
                .build();
        ResourceSpec trusting = ResourceSpec.of(4, 2).withProofOfDeath();

        assertThat(new ResourceChange(stored, ResourceSpec.of(4, 2)).requests()).isEmpty();
        assertThat(trusting.differences(stored)).isEmpty();
        assertThat(new ResourceChange(stored, trusting).requests())
                .singleElement()
                .matches(request -> request.getProofOfDeath() == ProofOfDeath.PROOF_OF_DEATH_ALWAYS);
    }

    @Test
    void aDurableResourceIsNotAReplicatedOne() {
        ResourceInfo durable = ResourceInfo.newBuilder()
                .setPartitions(1)
                .setStateKind(StateKind.STATE_DURABLE)
                .setOwnership(OwnershipMode.LEASED)
                .build();

        assertThat(ResourceSpec.of(1, 3).durable().minReady(2).differences(durable))
                .isEmpty();
        assertThat(ResourceSpec.of(1, 3).replicated(2).differences(durable))
                .containsExactly("replicated false, not true");
    }
}
