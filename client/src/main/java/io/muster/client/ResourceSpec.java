package io.muster.client;

import com.google.protobuf.TextFormat;
import io.muster.log.v1.FailurePolicy;
import io.muster.log.v1.OwnershipMode;
import io.muster.log.v1.ProofOfDeath;
import io.muster.log.v1.StateKind;
import io.muster.rpc.v1.CreateResourceRequest;
import io.muster.rpc.v1.ResourceInfo;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.concurrent.TimeUnit;
import java.util.function.UnaryOperator;
import org.jspecify.annotations.Nullable;

/**
 * The desired configuration of a resource: a named set of partitions that the brokers share. Most applications need only {@link #of}, and pass
 * the result to {@code Muster.Builder.resource} or {@link MusterAdmin#ensureResource}.
 *
 * <pre>{@code
 * ResourceSpec orders = ResourceSpec.of(12, 2);              // 12 partitions, each with a leader and a standby
 * ResourceSpec report = ResourceSpec.of(1, 1);               // one partition
 * ResourceSpec log = ResourceSpec.of(12, 3).replicated(2);   // data on local disks; a write needs two ready replicas
 * }</pre>
 *
 * <p>Immutable: each option returns a new spec. The state kind and the ownership mode cannot change once the resource exists.
 */
public final class ResourceSpec {
    /** Without a name. */
    private final CreateResourceRequest request;

    ResourceSpec(CreateResourceRequest.Builder request) {
        boolean isDefault = request.getFailures().equals(FailurePolicy.getDefaultInstance());
        this.request = (isDefault ? request.clearFailures() : request).build();
    }

    /**
     * A stateless resource. Leases prevent two owners from acting at the same time.
     *
     * @param partitions 1 to 1,000,000
     * @param replicas of each partition, of which one leads and the others are on standby; 1 to 31, and not more than there are brokers
     */
    public static ResourceSpec of(int partitions, int replicas) {
        return new ResourceSpec(CreateResourceRequest.newBuilder()
                .setPartitions(partitions)
                .setReplicas(replicas)
                .setStateKind(StateKind.STATE_NONE)
                .setOwnership(OwnershipMode.LEASED));
    }

    /** The partition count. */
    public int partitions() {
        return request.getPartitions();
    }

    /** The number of replicas of each partition. */
    public int replicas() {
        return request.getReplicas();
    }

    /** Whether a replica must be ready before it may lead. */
    public StateKind stateKind() {
        return request.getStateKind();
    }

    /** How a new owner is prevented from acting at the same time as the old one. */
    public OwnershipMode ownership() {
        return request.getOwnership();
    }

    /** Whether a partition moves as soon as its owner is proved dead. By default, only a token-fenced one does. */
    public ProofOfDeath proofOfDeath() {
        return request.getProofOfDeath();
    }

    /** The tags that a broker needs to have replicas of it. */
    public Map<String, String> requiredTags() {
        return request.getRequiredTagsMap();
    }

    /** The application's properties. Muster only stores them, and {@code Ownership.resource()} returns them. */
    public Map<String, String> properties() {
        return request.getPropertiesMap();
    }

    /** The policy for brokers that fail or stop, and whether the resource is replicated. */
    public FailurePolicy failures() {
        return request.getFailures();
    }

    /** The weight of each partition, in hundredths; 0 for normal. */
    public int weight() {
        return request.getWeight();
    }

    /** The resource to colocate its partitions with; empty for none. */
    public String colocateWith() {
        return request.getColocateWith();
    }

    /** The resource to keep its partitions apart from; empty for none. */
    public String apartFrom() {
        return request.getApartFrom();
    }

    /** Its replicas hold state, and only a ready replica may lead. */
    public ResourceSpec durable() {
        return with(request -> request.setStateKind(StateKind.STATE_DURABLE));
    }

    /**
     * Its replicas hold state, and each leader maintains the ready set of its partition with {@code Ownership.readySet()}.
     *
     * @param minReady the ready replicas that a write needs, the leader included; 1 to {@link #replicas}
     */
    public ResourceSpec replicated(int minReady) {
        return durable().failing(failures().toBuilder().setReplicated(true).setMinReady(minReady));
    }

    /** Its storage rejects lower leader epochs, so a new owner need not wait for the old owner's lease to expire. */
    public ResourceSpec tokenFenced() {
        return with(request -> request.setOwnership(OwnershipMode.TOKEN_FENCED));
    }

    /** {@linkplain #tokenFenced Token-fenced}, and an owner keeps serving while the quorum is unavailable. */
    public ResourceSpec servedWithoutQuorum() {
        return tokenFenced().failing(failures().toBuilder().setServeWithoutQuorum(true));
    }

    /**
     * Its partitions move at once when their owner is proved dead, although they are leased. Use it only if no proxy between nodes preserves
     * both IP addresses and both ports: the exit of such a proxy forges the proof, and causes two owners.
     *
     * @since 0.6.0
     */
    public ResourceSpec withProofOfDeath() {
        return with(request -> request.setProofOfDeath(ProofOfDeath.PROOF_OF_DEATH_ALWAYS));
    }

    /** Its partitions wait for a dead owner's lease to expire even if they are {@linkplain #tokenFenced token-fenced}. Leased ones wait by default. */
    public ResourceSpec withoutProofOfDeath() {
        return with(request -> request.setProofOfDeath(ProofOfDeath.PROOF_OF_DEATH_NEVER));
    }

    /** Only brokers with these tags may have replicas of it. */
    public ResourceSpec onBrokersWith(Map<String, String> tags) {
        return with(request -> request.clearRequiredTags().putAllRequiredTags(tags));
    }

    /** Adds or replaces a property. A resource has at most 32, whose names and values total at most 15,936 characters. */
    public ResourceSpec property(String name, String value) {
        return with(request -> request.putProperties(name, value));
    }

    /** A broker may be stopped only if each partition keeps this many ready replicas. */
    public ResourceSpec minReady(int count) {
        return failing(failures().toBuilder().setMinReady(count));
    }

    /** If no ready replica of a durable partition can lead, another one does, and the newest data is lost. */
    public ResourceSpec withUncleanElection() {
        return failing(failures().toBuilder().setUncleanElection(true));
    }

    /** How long to wait for a lost broker before replacing its replicas. Overrides {@code replacement.delay.ms}. */
    public ResourceSpec replacementDelay(Duration delay) {
        return failing(failures().toBuilder().setReplacementDelayMs(millis(delay)));
    }

    /** How long an owner may take to release a partition. Overrides {@code broker.release.timeout.ms}. */
    public ResourceSpec releaseTimeout(Duration timeout) {
        return failing(failures().toBuilder().setReleaseTimeoutMs(millis(timeout)));
    }

    /**
     * How long {@code lead} may run before another broker is tried. Overrides {@code broker.lead.timeout.ms}.
     *
     * @since 0.3.0
     */
    public ResourceSpec leadTimeout(Duration timeout) {
        return failing(failures().toBuilder().setLeadTimeoutMs(millis(timeout)));
    }

    /**
     * How long {@code prepare} may run without progress. Overrides {@code broker.prepare.timeout.ms}.
     *
     * @since 0.3.0
     */
    public ResourceSpec prepareTimeout(Duration timeout) {
        return failing(failures().toBuilder().setPrepareTimeoutMs(millis(timeout)));
    }

    /** The weight of each partition relative to those of other resources, in hundredths: 100 is normal. */
    public ResourceSpec weighing(int hundredths) {
        return with(request -> request.setWeight(hundredths));
    }

    /** Each partition is on the brokers of the partition with the same number of {@code other}, and has the same leader. */
    public ResourceSpec colocatedWith(String other) {
        return with(request -> request.setColocateWith(other));
    }

    /** Each partition shares no broker with the partition with the same number of {@code other}, if there are enough brokers. */
    public ResourceSpec keptApartFrom(String other) {
        return with(request -> request.setApartFrom(other));
    }

    /** In a request, -1 would mean the cluster's value. */
    private static long millis(Duration duration) {
        if (duration.isNegative()) {
            throw new IllegalArgumentException("The duration " + duration + " is negative.");
        }
        return TimeUnit.MILLISECONDS.convert(duration);
    }

    ResourceSpec failing(FailurePolicy.Builder policy) {
        return with(request -> request.setFailures(policy));
    }

    private ResourceSpec with(UnaryOperator<CreateResourceRequest.Builder> change) {
        return new ResourceSpec(change.apply(request.toBuilder()));
    }

    CreateResourceRequest.Builder toRequest(String name) {
        return request.toBuilder().setName(name);
    }

    @Override
    public boolean equals(@Nullable Object other) {
        return other instanceof ResourceSpec spec && request.equals(spec.request);
    }

    @Override
    public int hashCode() {
        return request.hashCode();
    }

    @Override
    public String toString() {
        return "ResourceSpec["
                + TextFormat.printer()
                        .emittingSingleLine(true)
                        .printToString(request)
                        .strip() + "]";
    }

    /**
     * How an existing resource conflicts with this spec, such as "state STATE_NONE, not STATE_DURABLE"; empty if it does not. Settings that
     * operators may have changed since are not conflicts.
     */
    List<String> differences(ResourceInfo found) {
        return conflicts(found, ResourceChange.partitions(found) < partitions());
    }

    /** The differences that no change of the resource can remove. */
    List<String> unalterable(ResourceInfo found) {
        return conflicts(found, ResourceChange.partitions(found) > partitions());
    }

    private List<String> conflicts(ResourceInfo found, boolean withPartitions) {
        List<String> differences = new ArrayList<>();
        if (withPartitions) {
            compare(differences, "partitions", ResourceChange.partitions(found), partitions());
        }
        compare(differences, "state", found.getStateKind(), stateKind());
        compare(differences, "ownership", found.getOwnership(), ownership());
        compare(
                differences,
                "replicated",
                found.getFailures().getReplicated(),
                failures().getReplicated());
        return differences;
    }

    private static void compare(List<String> differences, String what, Object found, Object wanted) {
        if (!found.equals(wanted)) {
            differences.add(what + " " + found + ", not " + wanted);
        }
    }
}
