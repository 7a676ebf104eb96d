package io.muster.controller.duties;

import io.muster.controller.decide.resource.NoteJobs;
import io.muster.controller.observed.ObservedStatus;
import io.muster.controller.submit.Errors;
import io.muster.logging.SafeLogger;
import io.muster.metadata.image.MetadataImage;
import io.muster.metadata.record.Feature;
import java.util.ArrayList;
import java.util.List;

/**
 * Records the resources whose owners report periodic jobs within a second, and those that have ceased to within ten. Not thread-safe.
 *
 * <p>With that record, from format level 10 on, a new controller lists a job that has neither a checkpoint nor a report.
 */
final class KnownJobsDuty {
    private static final SafeLogger LOG = SafeLogger.of(KnownJobsDuty.class);
    private static final long PAUSE_NS = 1_000_000_000;

    private static final long REVIEW_NS = 10 * PAUSE_NS;

    private final DutyCommands commands;
    private final ObservedStatus observed;
    private final List<Long> unrecorded = new ArrayList<>();
    private long dueNs;
    private long reviewDueNs;

    KnownJobsDuty(DutyCommands commands, ObservedStatus observed, long nowNs) {
        this.commands = commands;
        this.observed = observed;
        this.dueNs = nowNs;
        this.reviewDueNs = nowNs + REVIEW_NS;
    }

    /** It needs no deadline, because the controller samples its reports every second. */
    void run(MetadataImage committed, long nowNs, long clockMs) {
        if (nowNs - dueNs < 0 || !Feature.KNOWN_JOBS.isIn(committed.formatLevel())) {
            return;
        }
        dueNs = nowNs + PAUSE_NS;
        unrecorded.addAll(observed.jobs().takeNewResources(committed));
        List<Long> found = List.copyOf(unrecorded);
        unrecorded.clear();
        note(new NoteJobs(found, true), nowNs, () -> unrecorded.addAll(found));
        if (nowNs - reviewDueNs >= 0) {
            reviewDueNs = nowNs + REVIEW_NS;
            note(
                    new NoteJobs(
                            observed.observe(committed, nowNs, clockMs).jobs().takeFormerResources(), false),
                    nowNs,
                    () -> {});
        }
    }

    private void note(NoteJobs command, long nowNs, Runnable onFailure) {
        if (!command.resourceIds().isEmpty()) {
            commands.normal(command, nowNs, _ -> {}, error -> {
                onFailure.run();
                Errors.tell(LOG, error, "Could not record which resources have periodic jobs");
            });
        }
    }
}
