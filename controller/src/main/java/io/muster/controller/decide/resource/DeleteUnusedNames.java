package io.muster.controller.decide.resource;

import com.google.common.collect.ImmutableSet;
import io.muster.controller.decide.Command;
import io.muster.controller.decide.Decision;
import io.muster.controller.decide.DecisionContext;
import io.muster.controller.decide.Sentences;
import io.muster.log.v1.CauseKind;
import io.muster.metadata.image.MetadataImage;
import io.muster.metadata.image.PartitionState;
import io.muster.metadata.image.resource.Resource;
import java.util.List;
import java.util.Set;

/** Deletes those of these elections that are still {@linkplain UnusedNames unused}, and have had no owner since. True if there were any. */
public record DeleteUnusedNames(Set<Name> names) implements Command<Boolean> {
    /** An election, until its next grant. */
    public record Name(long resourceId, long leaderEpoch) {
        public static Name of(PartitionState state) {
            return new Name(state.resource().id(), state.leaderEpoch());
        }
    }

    public DeleteUnusedNames {
        names = ImmutableSet.copyOf(names); // Set.copyOf is slow for many similar names
    }

    @Override
    public Decision<Boolean> decide(MetadataImage image, DecisionContext context) {
        List<Resource> unused = UnusedNames.oldestFirst(image)
                .filter(state -> names.contains(Name.of(state)))
                .map(PartitionState::resource)
                .toList();
        return unused.isEmpty()
                ? Decision.nothing(false)
                : Decision.of(
                        CauseKind.RESOURCE_CHANGE,
                        Decision.CONTROLLER,
                        "Deleted the unused election "
                                + Sentences.some(List.of(unused.getFirst().name()), unused.size()),
                        unused.stream()
                                .map(resource -> ShrinkResource.removed(resource.id()))
                                .toList());
    }
}
