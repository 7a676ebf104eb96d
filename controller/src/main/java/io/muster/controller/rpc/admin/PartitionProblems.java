package io.muster.controller.rpc.admin;

import io.muster.controller.observed.Observation;
import io.muster.controller.observed.ServiceHistory;
import io.muster.controller.placement.election.Dormancy;
import io.muster.controller.placement.election.DormantSlots;
import io.muster.controller.rpc.View;
import io.muster.metadata.image.MetadataImage;
import io.muster.metadata.image.PartitionState;
import io.muster.metadata.image.Suspect;
import io.muster.metadata.image.broker.Broker;
import io.muster.rpc.v1.PartitionInfo;
import io.muster.rpc.v1.PartitionTrouble;
import io.muster.rpc.v1.PartitionTrouble.Kind;
import java.util.Iterator;
import java.util.List;
import java.util.PrimitiveIterator;
import java.util.Spliterator;
import java.util.Spliterators;
import java.util.function.IntPredicate;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import java.util.stream.StreamSupport;

/** Finds the partitions that need attention, at a cost that does not depend on the number of all. Stateless. */
final class PartitionProblems {
    static final List<Kind> KINDS =
            List.of(Kind.LEADERLESS, Kind.PARKED, Kind.UNSETTLED, Kind.NOT_READY, Kind.BELOW_MIN_READY);

    private static final int EXAMPLES = 3;
    /** A paused resource may have a million partitions without a leader, and none of them is an example. */
    private static final int SEARCHED = 50_000;

    private PartitionProblems() {}

    /** In the image of {@code dormant}. */
    static int count(DormantSlots dormant, Kind kind) {
        MetadataImage image = dormant.image();
        return switch (kind) {
            case LEADERLESS -> leaderless(image, dormant);
            case PARKED -> image.parkedCount();
            case UNSETTLED -> image.sets().unsettledCount();
            case BELOW_MIN_READY -> image.sets().belowMinReadyCount();
            default -> dormant.notReadyCount();
        };
    }

    private static int leaderless(MetadataImage image, DormantSlots dormant) {
        int count = image.sets().leaderlessCount() - dormant.restingCount();
        for (Suspect suspect : image.suspects()) {
            count -= suspect.parked()
                            && !image.partitionAt(suspect.slot()).resource().isPaused()
                    ? 1
                    : 0;
        }
        for (Iterator<Broker> brokers = image.brokers().iterator(); count > 0 && brokers.hasNext(); ) {
            count -= handOvers(image, brokers.next().id());
        }
        return Math.max(0, count);
    }

    /** Without those of paused and parked partitions, which are subtracted already. */
    private static int handOvers(MetadataImage image, int broker) {
        if (image.resourceIndex().pausedPartitions() == 0 && image.parkedCount() == 0) {
            return image.work(broker).releasingCount();
        }
        int count = 0;
        for (PrimitiveIterator.OfInt slots = image.work(broker).releasing(); slots.hasNext(); ) {
            count += image.mayBeLed(image.partitionAt(slots.nextInt())) ? 1 : 0;
        }
        return count;
    }

    static List<PartitionInfo> examples(Observation observation, Kind kind) {
        MetadataImage image = observation.image();
        Stream<PartitionState> found = switch (kind) {
            case LEADERLESS ->
                at(image, image.sets().leaderless())
                        .filter(state ->
                                image.mayBeLed(state) && !state.isHandingOver() && !Dormancy.isDormant(image, state));
            case PARKED -> at(image, image.sets().leaderless()).filter(state -> image.isParked(state.slot()));
            case UNSETTLED -> at(image, image.sets().unsettled());
            case BELOW_MIN_READY -> at(image, image.sets().belowMinReady());
            default -> at(image, image.sets().notReady()).filter(state -> !Dormancy.isDormant(image, state));
        };
        return found.limit(EXAMPLES)
                .map(state -> View.partition(observation, state))
                .toList();
    }

    /** The examples are those with a failing or stuck replica first, because they show the cause. */
    static PartitionTrouble describe(Observation observation, ServiceHistory.Trouble trouble) {
        IntPredicate hasFault = observation.sets()::hasFault;
        return PartitionTrouble.newBuilder()
                .setKind(trouble.kind())
                .setCount(trouble.slots().getCardinality())
                .setSinceMs(trouble.sinceMs())
                .addAllExamples(IntStream.concat(
                                trouble.slots().stream().limit(SEARCHED).filter(hasFault), trouble.slots().stream())
                        .distinct()
                        .limit(EXAMPLES)
                        .mapToObj(slot ->
                                View.partition(observation, observation.image().partitionAt(slot)))
                        .toList())
                .build();
    }

    private static Stream<PartitionState> at(MetadataImage image, PrimitiveIterator.OfInt slots) {
        return StreamSupport.intStream(Spliterators.spliteratorUnknownSize(slots, Spliterator.ORDERED), false)
                .limit(SEARCHED)
                .mapToObj(image::partitionAt);
    }
}
