package io.muster.controller.duties;

import io.muster.controller.decide.Command;
import io.muster.controller.decide.resource.GrowResource;
import io.muster.controller.decide.resource.ShrinkResource;
import io.muster.controller.submit.Errors;
import io.muster.logging.SafeLogger;
import io.muster.metadata.image.MetadataImage;
import io.muster.metadata.image.resource.Resource;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.stream.StreamSupport;

/**
 * Goes on with resources whose creation or deletion stands still: the controller that began it is gone, or one of its pieces was
 * lost. Completes a deletion as soon as its owners have released the resource. Not thread-safe.
 */
final class ResourceDuty {
    private static final SafeLogger LOG = SafeLogger.of(ResourceDuty.class);
    private static final long PAUSE_NS = 1_000_000_000;

    private final DutyCommands commands;
    /** Partitions of each incomplete resource when it was last looked. */
    private Map<Long, Integer> seen = new HashMap<>();

    private final BackOff<Long> backOff = new BackOff<>();
    private long nextNs;

    ResourceDuty(DutyCommands commands, long nowNs) {
        this.commands = commands;
        this.nextNs = nowNs;
    }

    /** Nobody is at work on what this image shows as incomplete. */
    void load(MetadataImage image) {
        seen = sizes(image);
    }

    void run(MetadataImage committed, long nowNs) {
        released(committed).stream()
                .filter(resource -> backOff.isDue(resource.id(), nowNs))
                .forEach(resource -> goOn(resource, nowNs));
        if (nextNs - nowNs > 0 || !isAnyIncomplete(committed)) {
            return;
        }
        nextNs = nowNs + PAUSE_NS;
        Map<Long, Integer> now = sizes(committed);
        for (Resource resource : committed.incompleteResources()) {
            long id = resource.id();
            Integer before = seen.get(id);
            // A creation that is only paced keeps its plan. A second one would place the rest without regard to the
            // first pieces.
            boolean standsStill = before != null
                    && before == resource.partitions()
                    && !(resource.isGrowing() && commands.hasPiecesWaiting());
            // Balancing revokes what is left of a deletion that waits.
            if (standsStill && !committed.isDeletionWaiting(resource) && backOff.isDue(id, nowNs)) {
                goOn(resource, nowNs);
            }
        }
        seen = now;
    }

    private List<Resource> released(MetadataImage image) {
        return !isAnyIncomplete(image)
                ? List.of()
                : StreamSupport.stream(image.incompleteResources().spliterator(), false)
                        .filter(resource -> resource.isShrinking()
                                && resource.isPaused()
                                && !backOff.isInProgress(resource.id())
                                && !image.hasLeasedOwner(resource))
                        .toList();
    }

    private static boolean isAnyIncomplete(MetadataImage image) {
        return image.incompleteResources().iterator().hasNext();
    }

    private static Map<Long, Integer> sizes(MetadataImage image) {
        Map<Long, Integer> sizes = new HashMap<>();
        image.incompleteResources().forEach(resource -> sizes.put(resource.id(), resource.partitions()));
        return sizes;
    }

    private void goOn(Resource resource, long nowNs) {
        long id = resource.id();
        Command<?> command = resource.isGrowing() ? new GrowResource(id) : new ShrinkResource(resource);
        backOff.started(id);
        commands.normal(command, nowNs, done -> backOff.succeeded(id), error -> {
            backOff.failed(id, nowNs);
            Errors.tell(LOG, error, "Could not finish the change of resource " + resource.name());
        });
    }

    /** When to look next; never while every resource is complete. */
    long nextNs(MetadataImage committed) {
        return released(committed).stream()
                .mapToLong(resource -> backOff.untilNs(resource.id(), nextNs - PAUSE_NS))
                .reduce(isAnyIncomplete(committed) ? nextNs : Long.MAX_VALUE, Math::min);
    }
}
