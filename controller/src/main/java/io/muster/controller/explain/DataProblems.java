package io.muster.controller.explain;

import io.muster.controller.decide.Sentences;
import io.muster.controller.placement.rules.Blocker;
import io.muster.controller.placement.rules.Handlers;
import io.muster.log.v1.ResourceCopies;
import io.muster.metadata.image.MetadataImage;
import io.muster.metadata.image.PartitionState;
import io.muster.metadata.image.broker.Broker;
import io.muster.metadata.image.broker.HandledResources;
import io.muster.metadata.image.broker.StoredLists;
import io.muster.metadata.image.resource.Resource;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.Optional;
import java.util.PrimitiveIterator;
import java.util.Set;
import java.util.TreeSet;
import java.util.stream.IntStream;

/** Names the data that the cluster waits for or cannot use, for its health. Stateless. */
public final class DataProblems {
    private static final int NAMED = 5;

    /** The status is read every second, so only this many partitions without a leader are searched. */
    private static final int SEARCHED = 50_000;

    private DataProblems() {}

    /** Empty unless a partition without a ready replica waits for files. */
    public static String missingFiles(MetadataImage image) {
        List<String> names = new ArrayList<>();
        Set<Integer> brokers = new TreeSet<>();
        int count = 0;
        String log = "";
        PrimitiveIterator.OfInt slots = image.sets().leaderless();
        for (int i = 0; i < SEARCHED && slots.hasNext(); i++) {
            PartitionState state = image.partitionAt(slots.nextInt());
            if (state.missingMask() != 0 && state.readyCount() == 0 && image.mayBeLed(state)) {
                Arrays.stream(state.brokersIn(state.missingMask())).forEach(brokers::add);
                if (log.isEmpty() && state.isWritten()) {
                    log = state.resource().name();
                }
                if (count++ < NAMED) {
                    names.add(state.name());
                }
            }
        }
        return count == 0
                ? ""
                : "The files of " + Sentences.some(names, count) + " are missing on "
                        + Sentences.first(NAMED, "broker", brokers)
                        + ", where the last complete replicas were. Check the data paths and mounts there, and restart. Start the brokers that are"
                        + " down, or remove those that are retired. If the files are lost, or service does not resume when they are back, run an unclean election."
                        + (log.isEmpty() ? "" : " " + Sentences.begin(Blocker.emptyLogRemedies(log)) + ".");
    }

    /** Empty unless a durable resource is not served because of what the brokers run. */
    public static String leadersWithoutApplication(MetadataImage image) {
        Handlers handlers = new Handlers(image);
        return withoutList(image, handlers).orElseGet(() -> withoutApplication(image, handlers));
    }

    /** A resource that running brokers would handle if they listed their partitions: one of them leads it, or no other broker can. */
    private static Optional<String> withoutList(MetadataImage image, Handlers handlers) {
        List<Broker> running = image.brokerStream().filter(Broker::isUnfenced).toList();
        List<Broker> unlisting =
                running.stream().filter(StoredLists::isMissingOn).toList();
        if (unlisting.isEmpty()) {
            return Optional.empty();
        }
        for (Resource resource : image.resources()) {
            if (!StoredLists.isRequiredBy(resource) || resource.isPaused()) {
                continue;
            }
            List<Broker> lacking = unlisting.stream()
                    .filter(broker -> Handlers.lacksOnlyList(broker, resource))
                    .toList();
            if (!lacking.isEmpty()
                    && (running.stream().noneMatch(broker -> handlers.handles(broker, resource))
                            || lacking.stream()
                                    .anyMatch(broker -> Handlers.holdsWithoutList(image, broker, resource)
                                            && leadsWithoutSuccessor(image, handlers, broker, resource)))) {
                return Optional.of("The durable resource " + resource.name()
                        + " needs brokers that list their stored partitions, and the application on "
                        + Sentences.first(
                                NAMED,
                                "broker",
                                lacking.stream().map(Broker::id).toList())
                        + " does not. " + StoredLists.remedy(resource.name()));
            }
        }
        return Optional.empty();
    }

    /** A partition that is led by a broker that cannot run it, and has no ready replica that can. */
    private static String withoutApplication(MetadataImage image, Handlers handlers) {
        Set<String> names = new TreeSet<>();
        Set<Integer> brokers = new TreeSet<>();
        for (Broker broker : image.brokers()) {
            if (!handlers.isRestricted(broker) || image.work(broker.id()).leaders() == 0) {
                continue;
            }
            for (Resource resource : image.resourcesOn(broker.id())) {
                if (resource.isDurable()
                        && !handlers.handles(broker, resource)
                        && leadsWithoutSuccessor(image, handlers, broker, resource)) {
                    names.add(resource.name());
                    brokers.add(broker.id());
                }
            }
        }
        return names.isEmpty()
                ? ""
                : "Partitions of " + Sentences.first(NAMED, names) + " are not served: they are led by "
                        + Sentences.first(NAMED, "broker", brokers)
                        + ", where no application handles them, so other brokers have nothing to copy. If no application has ever"
                        + " served the resource, run 'muster resources delete "
                        + names.iterator().next()
                        + "' and create it again. Otherwise start its application there, and "
                        + HandledResources.howToHandle(names.iterator().next()) + ".";
    }

    private static boolean leadsWithoutSuccessor(
            MetadataImage image, Handlers handlers, Broker broker, Resource resource) {
        return IntStream.range(0, Math.min(resource.partitions(), SEARCHED))
                .mapToObj(partition -> image.partitionAt(resource.slotOf(partition)))
                .filter(state -> state.leader() == broker.id())
                .anyMatch(state -> Arrays.stream(state.readyBrokers())
                        .noneMatch(id -> handlers.handles(image.broker(id).orElseThrow(), resource)));
    }

    /** Empty unless a broker keeps forgotten copies. */
    public static String forgottenCopies(MetadataImage image) {
        Set<String> names = new TreeSet<>();
        Set<Integer> brokers = new TreeSet<>();
        for (Broker broker : image.brokers()) {
            for (ResourceCopies copies : broker.inventory().getForgottenList()) {
                brokers.add(broker.id());
                names.add(copies.getResource());
            }
        }
        return brokers.isEmpty()
                ? ""
                : "Data of " + Sentences.first(NAMED, names) + " on "
                        + Sentences.first(NAMED, "broker", brokers)
                        + " is from lost history or another metadata log. Muster neither uses nor overwrites it; each broker's log lists the"
                        + " partitions. Stop the broker, move that data away, and start it again.";
    }
}
