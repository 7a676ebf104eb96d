package io.muster.controller.placement.rules;

import io.muster.log.v1.CandidacyRecord;
import io.muster.log.v1.Record;
import io.muster.metadata.image.MetadataImage;
import io.muster.metadata.image.broker.Broker;
import io.muster.metadata.image.broker.Singleton;
import io.muster.metadata.image.resource.Resource;
import java.util.Comparator;
import java.util.List;
import java.util.Optional;
import java.util.stream.IntStream;
import java.util.stream.Stream;

/**
 * Reads the elections of an image. An election is a singleton, and a broker's entry makes it eligible as the resource's code would. A
 * candidate has asked to lead, so the partition stays with its owner until that leaves, stops or fails, or an operator moves it. Stateless.
 */
public final class Candidacies {
    private Candidacies() {}

    /** The ids of the running brokers that have entered, the longest-waiting first. The entries of a fenced process apply again if it returns. */
    public static List<Integer> of(MetadataImage image, Resource resource) {
        return candidates(image, resource)
                .sorted(Comparator.comparingLong(broker -> broker.entryOffsets().getOrDefault(resource.name(), 0L)))
                .map(Broker::id)
                .toList();
    }

    private static Stream<Broker> candidates(MetadataImage image, Resource resource) {
        return Singleton.is(resource)
                ? image.brokerStream().filter(broker -> broker.isLive() && broker.isCandidate(resource))
                : Stream.empty();
    }

    /** True if an entry has created the resource, or it has a candidate. */
    public static boolean isElection(MetadataImage image, Resource resource) {
        return resource.wasCreatedByEntry()
                || candidates(image, resource).findAny().isPresent();
    }

    /** True if balancing neither moves the resource nor counts it: it has candidates, or no broker can run it. */
    public static boolean isOutsideBalance(MetadataImage image, Resource resource) {
        return resource.isOptional()
                && (candidates(image, resource).findAny().isPresent()
                        || runners(image, resource).findAny().isEmpty());
    }

    /** The running brokers that have the resource's code. A missing tag, a cordon or a replica limit does not count: an operator can end it. */
    public static Stream<Broker> runners(MetadataImage image, Resource resource) {
        return image.brokerStream()
                .filter(broker -> broker.isUnfenced() && Handlers.handles(image, broker.id(), resource));
    }

    /** The record of the broker's entry as it is, or of its end. */
    public static Record record(Broker broker, String name) {
        return Record.newBuilder()
                .setCandidacy(CandidacyRecord.newBuilder()
                        .setBrokerId(broker.id())
                        .setBrokerEpoch(broker.epoch())
                        .setName(name)
                        .setEntryId(broker.entries().getOrDefault(name, 0L)))
                .build();
    }

    /** The slots of the partitions that have a candidate. */
    public static IntStream slots(MetadataImage image) {
        return image.brokerStream()
                .filter(Broker::isLive)
                .flatMap(broker -> broker.entries().keySet().stream())
                .map(image::resource)
                .flatMap(Optional::stream)
                .mapToInt(resource -> resource.slotOf(0));
    }
}
