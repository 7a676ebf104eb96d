package io.muster.metadata.image;

import io.muster.log.v1.Batch;
import io.muster.log.v1.BrokerState;
import io.muster.log.v1.BrokerStateRecord;
import io.muster.log.v1.Record;
import io.muster.metadata.image.broker.Broker;
import io.muster.metadata.image.resource.Resource;
import io.muster.metadata.record.Feature;
import java.time.Duration;
import java.time.Instant;
import java.util.function.Predicate;
import java.util.random.RandomGenerator;

/**
 * Counts how often the quorum was begun anew, from one disk or from a backup, because a majority of it was lost. Changes that others had
 * acknowledged may then be missing. Two things must hold all the same: no offset, and so no epoch, is ever issued twice; and whoever has
 * seen the new quorum obeys the old one no more, should its disks turn up again.
 *
 * <p>So each generation has offsets of its own, and an offset tells its generation. A recovery goes a random number of generations on:
 * if two operators recover two disks at once, one of the two quorums is the newer one, and everybody goes there. Stateless.
 */
public final class Generation {
    /** That of a cluster that never lost its quorum. */
    public static final long FIRST = 0;

    /** A generation has room for 4 billion batches. */
    private static final int OFFSET_BITS = 32;

    /** Offsets stay below 2^53, so that every reader of JSON can hold them. */
    private static final long LAST = (1L << (53 - OFFSET_BITS)) - 1;

    private static final int LONGEST_STEP = 1000;

    private static final Instant CLOCK_START = Instant.parse("2026-01-01T00:00:00Z");
    private static final int PER_DAY = 100;

    /** Reached after 43 years. The generations above it are enough for 1000 more recoveries. */
    private static final long LAST_BY_DATE = LAST / 4 * 3;

    /** Brokers may hold ids that were assigned in the lost part of the log. */
    public static final int SKIPPED_NODE_IDS = 10_000;

    private Generation() {}

    /** The generation in which the batch at an offset was written. */
    public static long of(long offset) {
        return offset < 0 ? FIRST : offset >>> OFFSET_BITS;
    }

    /** The offset of its first batch. */
    public static long firstOffset(long generation) {
        return generation << OFFSET_BITS;
    }

    /**
     * A generation above {@code known} that nobody else chooses. It is also above a minimum that rises with the date, which outruns an
     * unknown earlier generation by one step in ten days. There are too few generations for a finer clock.
     */
    public static long after(long known, Instant now, RandomGenerator random) {
        long byDate = Duration.between(CLOCK_START, now).toDays() * PER_DAY;
        // A clock that is decades ahead must not use up the generations.
        long minimum = byDate > LAST_BY_DATE ? FIRST : byDate;
        return Math.max(known, minimum) + 1 + random.nextInt(LONGEST_STEP);
    }

    /** False for a number that no recovery gives. */
    public static boolean isValid(long generation) {
        return generation >= FIRST && generation <= LAST;
    }

    /** True if nothing was written yet in the generation of this image. */
    public static boolean isUnwritten(MetadataImage image) {
        long generation = of(image.nextOffset());
        return generation != FIRST && image.nextOffset() == firstOffset(generation);
    }

    /**
     * The state with which a generation begins, as after a restart of all brokers: they are fenced until they come back, and nobody leads
     * anything. Who leads next gets an epoch above all that any storage has seen. Durable resources and those with checkpoints are paused. Only right
     * when every lease of before is over.
     *
     * @param left what is left of the generation before
     * @param clusterId the id of the cluster; another one for a copy of it
     */
    public static MetadataImage begin(long generation, MetadataImage left, String clusterId) {
        // A broker that is ready in this image may no longer have the data, and checkpoints may have gone back.
        MetadataImage image = paused(
                left, resource -> resource.isDurable() || left.checkpoints().anyIn(resource));
        ImageEditor editor = new ImageEditor(image);
        for (PartitionState state : image.table.partitions()) {
            editor.partitions.replace(state, unled(state));
        }
        for (Broker broker : image.brokers()) {
            if (!broker.isFenced()) {
                editor.brokers.state(
                        BrokerStateRecord.newBuilder()
                                .setBrokerId(broker.id())
                                .setBrokerEpoch(broker.epoch())
                                .setState(BrokerState.FENCED)
                                .setReason("The quorum was recovered, and it has not come back since.")
                                .build(),
                        image.timestampMs(),
                        image.clockMs());
            }
        }
        editor.rename(clusterId);
        editor.skipNodeIds(SKIPPED_NODE_IDS);
        return editor.build(firstOffset(generation), image.controllerEpoch(), image.timestampMs(), image.clockMs());
    }

    /**
     * True if the partition is durable and has had no leader in the generation of {@code offset}. Its replicas and ready set then come
     * from a backup or from one surviving disk, and its data may have moved since, so they must decide nothing about that data.
     */
    public static boolean isUnconfirmed(PartitionState state, long offset) {
        return state.resource().isDurable() && isUnconfirmed(state.resource().id(), state.leaderEpoch(), offset);
    }

    /** As {@link #isUnconfirmed(PartitionState, long)}, for a partition that is known to be durable. */
    public static boolean isUnconfirmed(long resourceId, long leaderEpoch, long offset) {
        return of(Math.max(leaderEpoch, resourceId)) < of(offset);
    }

    /** True if the broker's copies have not been compared with the metadata since the last restore or recovery. */
    public static boolean lacksInventory(MetadataImage image, Broker broker) {
        return Feature.FORGOTTEN_COPIES.isIn(image.formatLevel())
                && broker.inventory().getGeneration() != of(image.nextOffset());
    }

    /** What a restore begins with. Any resource may have saved its first checkpoint since the backup, so all are paused. */
    public static MetadataImage ofBackup(MetadataImage backup) {
        return paused(backup, resource -> true);
    }

    private static MetadataImage paused(MetadataImage image, Predicate<Resource> isSelected) {
        Batch.Builder batch = Batch.newBuilder()
                .setBaseOffset(image.nextOffset())
                .setControllerEpoch(image.controllerEpoch())
                .setTimestampMs(image.timestampMs())
                .setClockMs(image.clockMs());
        for (Resource resource : image.resources()) {
            if (isSelected.test(resource) && !resource.isPaused()) {
                batch.addRecords(Record.newBuilder()
                        .setResourcePolicy(resource.policy().toRecord(resource.id()).toBuilder()
                                .setPaused(true)));
            }
        }
        return batch.getRecordsCount() == 0 ? image : image.apply(batch.build()).after();
    }

    private static PartitionState unled(PartitionState state) {
        PartitionEdit edit = state.edit()
                .leader(PartitionState.NONE)
                .releasing(PartitionState.NONE)
                .target(PartitionState.NONE);
        for (int id : state.brokersIn(state.eligibleMask())) {
            edit.eligible(id, false); // writes may have resumed since
        }
        for (int id : state.brokersIn(state.missingMask() | state.unflushedMask())) {
            edit.missing(id, false).unflushed(id, false);
        }
        // Durable state is where it was. Anything else has to be made ready again.
        if (!state.resource().isDurable()) {
            for (int id : state.readyBrokers()) {
                edit.ready(id, false);
            }
        }
        return edit.build();
    }
}
