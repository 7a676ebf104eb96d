package io.muster.controller.rpc.history;

import io.muster.controller.decide.Attribution;
import io.muster.controller.decide.OperationNames;
import io.muster.controller.decide.Sentences;
import io.muster.metadata.image.Applied;
import io.muster.metadata.image.ImageDelta.PartitionChange;
import io.muster.metadata.image.PartitionState;
import io.muster.metadata.image.resource.Resource;
import io.muster.rpc.v1.HistoryChange;
import java.util.HashMap;
import java.util.Map;
import java.util.Optional;

/**
 * Finds the order behind a partition's change of leader. The batch of that change names only its own trigger, such as a round of balancing or a
 * replica that became ready. Not thread-safe.
 */
final class Orders {
    private record Order(long offset, String actor) {}

    /** By resource id, its last pause or resume. */
    private final Map<Long, Order> pauses = new HashMap<>();

    /** Batches must come in order, each before {@link #of} is asked about it. */
    void follow(Applied applied) {
        for (Resource altered : applied.delta().altered()) {
            if (applied.before()
                    .resource(altered.id())
                    .filter(old -> old.isPaused() != altered.isPaused())
                    .isPresent()) {
                pauses.put(
                        altered.id(),
                        new Order(applied.offset(), applied.batch().getCause().getActor()));
            }
        }
        applied.delta().removed().forEach(removed -> pauses.remove(removed.id()));
    }

    /** Such as "Drain of broker 4, ordered by anna"; empty if nobody has ordered the change. */
    Optional<String> of(Applied applied, PartitionChange change) {
        PartitionState before = change.before();
        PartitionState after = change.after();
        if (before == null || after == null) {
            return Optional.empty();
        }
        Order pause = pauses.get(after.resource().id());
        String name = after.resource().name();
        if (after.resource().isPaused()) {
            boolean isDeleted = applied.after()
                    .resource(after.resource().id())
                    .filter(Resource::isShrinking)
                    .isPresent();
            return Optional.of(
                    (isDeleted ? "Deletion of " : "Pause of ") + name + (pause == null ? "" : by(pause.actor())));
        }
        if (pause != null && before.owner() == PartitionState.NONE && before.leaderEpoch() < pause.offset()) {
            return Optional.of("Resume of " + name + by(pause.actor()));
        }
        return Attribution.operationOf(applied, change)
                .map(operation -> Sentences.begin(OperationNames.of(operation))
                        + by(operation.getActor())
                        + Sentences.because(operation.getReason()));
    }

    private static String by(String actor) {
        return ", ordered by " + actor;
    }

    static HistoryChange asCause(HistoryChange change, String order) {
        return change.toBuilder()
                .setCause(change.getCause().toBuilder().setSentence(order))
                .build();
    }
}
