package io.muster.controller.decide.resource;

import io.muster.controller.decide.Command;
import io.muster.controller.decide.Decision;
import io.muster.controller.decide.DecisionContext;
import io.muster.controller.decide.Sentences;
import io.muster.log.v1.CauseKind;
import io.muster.log.v1.JobsRecord;
import io.muster.log.v1.Record;
import io.muster.metadata.image.MetadataImage;
import io.muster.metadata.image.resource.Resource;
import java.util.List;

/** Records whether resources run periodic jobs, so that later controllers list those without a report or a checkpoint. True if any has changed. */
public record NoteJobs(List<Long> resourceIds, boolean haveJobs) implements Command<Boolean> {
    public NoteJobs {
        resourceIds = List.copyOf(resourceIds);
    }

    @Override
    public Decision<Boolean> decide(MetadataImage image, DecisionContext context) {
        List<Resource> found = resourceIds.stream()
                .flatMap(id -> image.resource(id).stream())
                .filter(resource -> resource.hasJobs() != haveJobs)
                .toList();
        if (found.isEmpty()) {
            return Decision.nothing(false);
        }
        List<Long> ids = found.stream().map(Resource::id).toList();
        JobsRecord.Builder jobs = haveJobs
                ? JobsRecord.newBuilder().addAllResourceIds(ids)
                : JobsRecord.newBuilder().addAllFormerResourceIds(ids);
        return Decision.of(
                CauseKind.RESOURCE_CHANGE,
                Decision.CONTROLLER,
                (haveJobs ? "Found periodic jobs in " : "Found no more periodic jobs in ")
                        + Sentences.some(List.of(found.getFirst().name()), found.size()),
                List.of(Record.newBuilder().setJobs(jobs).build()));
    }
}
