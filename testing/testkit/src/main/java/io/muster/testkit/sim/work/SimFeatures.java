package io.muster.testkit.sim.work;

import io.muster.log.v1.OwnershipMode;
import io.muster.metadata.image.Applied;
import io.muster.metadata.image.ImageDelta;
import io.muster.metadata.image.MetadataImage;
import io.muster.metadata.image.PartitionState;
import io.muster.metadata.image.broker.Broker;
import io.muster.metadata.image.broker.HandledResources;
import io.muster.metadata.image.resource.Affinity;
import io.muster.metadata.image.resource.Resource;
import io.muster.metadata.record.LogCodec;
import io.muster.net.NodeId;
import io.muster.testkit.invariant.HandledWork;
import java.util.Collections;
import java.util.EnumSet;
import java.util.Set;

/** The features that are enabled in a run, and those that it has really used. Not thread-safe. */
public final class SimFeatures {
    private final Set<SimFeature> enabled;
    private final Set<SimFeature> used = EnumSet.noneOf(SimFeature.class);

    public SimFeatures(Set<SimFeature> enabled) {
        this.enabled = Set.copyOf(enabled);
    }

    public boolean has(SimFeature feature) {
        return enabled.contains(feature);
    }

    public void use(SimFeature feature) {
        used.add(feature);
    }

    public void useIf(boolean condition, SimFeature feature) {
        if (condition) {
            use(feature);
        }
    }

    public Set<SimFeature> used() {
        return Collections.unmodifiableSet(used);
    }

    /** Records the features that a committed batch shows. */
    public void accepted(Applied applied, boolean hasCombinedVoters) {
        MetadataImage image = applied.after();
        useIf(image.parkedCount() > 0, SimFeature.PARKING);
        useIf(!image.sets().loads().isEmpty(), SimFeature.REPORTED_LOADS);
        useIf(
                applied.batch().getRecordsList().stream()
                        .anyMatch(record -> record.getBrokerRemoved().getForgotten()),
                SimFeature.FORGOTTEN_BROKERS);
        for (ImageDelta.BrokerChange change : applied.delta().brokers()) {
            Broker broker = change.after();
            if (broker != null) {
                useIf(!broker.dataId().isEmpty(), SimFeature.DATA_IDS);
                useIf(
                        broker.workload().isKnown() && !broker.workload().equals(HandledResources.ALL),
                        SimFeature.HANDLED_RESOURCES);
                useIf(broker.inventory().getForgottenCount() > 0, SimFeature.FORGOTTEN_COPIES);
                useIf(broker.id() >= NodeId.FIRST_ASSIGNED, SimFeature.AUTOMATIC_IDS);
            }
        }
        for (ImageDelta.PartitionChange change : applied.delta().partitions()) {
            PartitionState state = change.after();
            if (state != null && state.leaderEpoch() == applied.offset()) {
                use(hasCombinedVoters ? SimFeature.COMBINED_VOTERS : SimFeature.DEDICATED_VOTERS);
                granted(image, state);
            }
        }
    }

    private void granted(MetadataImage image, PartitionState state) {
        Resource resource = state.resource();
        useIf(resource.ownership() == OwnershipMode.TOKEN_FENCED, SimFeature.TOKEN_FENCED);
        useIf(
                resource.ownership() == OwnershipMode.LEASED && !resource.declinesProofOfDeath(),
                SimFeature.TRUSTED_PROOF_OF_DEATH);
        useIf(resource.servesWithoutQuorum(), SimFeature.SERVED_WITHOUT_QUORUM);
        useIf(resource.policy().failures().getUncleanElection(), SimFeature.UNCLEAN_POLICY);
        useIf(!resource.policy().affinity().equals(Affinity.FREE), SimFeature.AFFINITY);
        useIf(!resource.requiredTags().isEmpty() && !resource.isOptional(), SimFeature.TAGS);
        if (HandledWork.hasEntered(image, state.leader(), state)) {
            use(SimFeature.ELECTIONS);
        } else {
            useIf(resource.isOptional(), SimFeature.OPTIONAL_SINGLETONS);
        }
        useIf(
                image.broker(state.leader())
                        .filter(broker -> !broker.rack().isEmpty())
                        .isPresent(),
                SimFeature.RACKS);
        useIf(image.formatLevel() < LogCodec.NEWEST_LEVEL, SimFeature.UNFINALIZED);
    }
}
