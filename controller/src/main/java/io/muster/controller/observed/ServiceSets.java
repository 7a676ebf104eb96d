package io.muster.controller.observed;

import io.muster.controller.placement.election.Dormancy;
import io.muster.metadata.image.BrokerWork;
import io.muster.metadata.image.MetadataImage;
import io.muster.metadata.image.PartitionSets;
import io.muster.metadata.image.PartitionState;
import io.muster.metadata.image.broker.Broker;
import io.muster.metadata.image.resource.Resource;
import io.muster.rpc.v1.PartitionStatus.Service;
import io.muster.rpc.v1.ReplicaStatus.State;
import io.muster.rpc.v1.ServiceCounts;
import java.util.function.ToIntFunction;
import org.jspecify.annotations.Nullable;
import org.roaringbitmap.RoaringBitmap;

/**
 * The slots of the partitions that an {@link Observation} finds unserved, unknown, under-replicated, failing or stuck. It evaluates only
 * those that may differ from the image: reported conditions, recent grants, and the replicas of brokers in doubt. Immutable to its users.
 */
public final class ServiceSets {
    final RoaringBitmap unserved;
    final RoaringBitmap underReplicated;
    final RoaringBitmap unknown = new RoaringBitmap();
    /** The unserved partitions that have a leader or are in a hand-over, apart from the waiting ones. */
    final RoaringBitmap notServing = new RoaringBitmap();

    /** The unserved partitions whose hand-over waits for a running owner. */
    final RoaringBitmap waiting = new RoaringBitmap();

    final RoaringBitmap failing = new RoaringBitmap();
    final RoaringBitmap stuck = new RoaringBitmap();
    private final RoaringBitmap paused = new RoaringBitmap();
    private final MetadataImage image;
    private final ObservedJobs jobs;

    /** @param grants null on a follower, which has only the image */
    ServiceSets(Observation observation, @Nullable RecentGrants grants) {
        this.image = observation.image();
        this.jobs = observation.jobs();
        this.unserved = image.sets().copyOfLeaderless();
        this.underReplicated = image.sets().copyOfUnderReplicated();
        image.resourceIndex().paused().forEach(this::addPaused);
        for (Resource resource : image.incompleteResources()) {
            if (resource.isShrinking()) {
                addPaused(resource);
            }
        }
        for (PartitionState dormant : Dormancy.partitions(image)) {
            paused.add(dormant.slot());
            underReplicated.remove(dormant.slot());
        }
        unserved.andNot(paused);
        RoaringBitmap doubtful = grants == null ? new RoaringBitmap() : grants.slots();
        for (Broker registered : image.brokers()) {
            ObservedBroker broker = observation.broker(registered.id());
            BrokerWork work = image.work(broker.id());
            if (broker.isFenced() && work.leaders() == 0) {
                RoaringBitmap listedAsReplicated = new RoaringBitmap();
                work.addSlotsTo(listedAsReplicated);
                listedAsReplicated.andNot(underReplicated);
                doubtful.or(listedAsReplicated);
            } else if (grants != null
                    && (!broker.hasFullReport()
                            || broker.lacksLease()
                            || broker.hasLostData()
                            || !grants.covers(broker))) {
                work.addSlotsTo(doubtful);
            } else {
                doubtful.or(broker.conditions().slots(image, state -> true));
            }
            work.releasing().forEachRemaining((int slot) -> doubtful.add(slot));
            failing.or(observation.slots(broker, State.FAILING));
            stuck.or(observation.slots(broker, State.STUCK));
        }
        doubtful.forEach((int slot) -> {
            if (image.isUsed(slot)) {
                classify(observation, slot);
            }
        });
    }

    private void addPaused(Resource resource) {
        resource.slots().ranges(resource.partitions()).forEach(range -> paused.add((long) range.from(), range.to()));
    }

    private void classify(Observation observation, int slot) {
        PartitionState partition = image.partitionAt(slot);
        Service service = observation.service(partition);
        if (service == Service.UNSERVED && (partition.leader() != PartitionState.NONE || partition.isHandingOver())) {
            unserved.add(slot);
            (observation.waitsForOwner(partition) ? waiting : notServing).add(slot);
        } else if (service == Service.UNKNOWN) {
            unknown.add(slot);
        }
        if (!partition.isUnderReplicated() && observation.isUnderReplicated(partition)) {
            underReplicated.add(slot);
        }
    }

    public ServiceCounts counts() {
        return counts((int) image.partitionCount(), RoaringBitmap::getCardinality);
    }

    public ServiceCounts counts(Resource resource) {
        return counts(resource.partitions(), slots -> PartitionSets.count(slots, resource));
    }

    private ServiceCounts counts(int all, ToIntFunction<RoaringBitmap> count) {
        ServiceCounts.Builder counts = ServiceCounts.newBuilder()
                .setUnserved(count.applyAsInt(unserved))
                .setWaiting(count.applyAsInt(waiting))
                .setUnknown(count.applyAsInt(unknown))
                .setUnderReplicated(count.applyAsInt(underReplicated))
                .setFailing(count.applyAsInt(failing))
                .setFailingJobs(count.applyAsInt(jobs.failingSlots()))
                .setStuck(count.applyAsInt(stuck));
        return counts.setServed(all - counts.getUnserved() - counts.getUnknown() - count.applyAsInt(paused))
                .build();
    }

    /** True if a replica of the partition is failing or stuck. */
    public boolean hasFault(int slot) {
        return failing.contains(slot) || stuck.contains(slot);
    }
}
