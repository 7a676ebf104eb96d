package io.muster.controller.duties;

import io.muster.controller.decide.Command;
import io.muster.controller.decide.cluster.BeginGeneration;
import io.muster.controller.decide.cluster.Bootstrap;
import io.muster.controller.decide.cluster.RaiseLevel;
import io.muster.controller.decide.membership.MigrateOperatorFences;
import io.muster.controller.submit.Errors;
import io.muster.logging.SafeLogger;
import io.muster.metadata.image.Generation;
import io.muster.metadata.image.MetadataImage;
import java.util.Optional;
import java.util.concurrent.TimeUnit;
import java.util.function.Supplier;

/** Submits the commands that must precede every registration of a leadership. Not thread-safe. */
final class FirstCommands {
    private static final SafeLogger LOG = SafeLogger.of(FirstCommands.class);
    private static final long RECHECK_NS = TimeUnit.SECONDS.toNanos(1);

    private final DutyCommands commands;
    private final Supplier<Bootstrap> bootstrap;
    private final Supplier<RaiseLevel> raise;
    private final RaiseCheck check;

    /** When they are submitted, or submitted again; {@link Long#MAX_VALUE} while they are in progress or done. */
    private long dueNs = Long.MIN_VALUE;

    private String lastObjection = "";

    FirstCommands(DutyCommands commands, Supplier<Bootstrap> bootstrap, Supplier<RaiseLevel> raise, RaiseCheck check) {
        this.commands = commands;
        this.bootstrap = bootstrap;
        this.raise = raise;
        this.check = check;
    }

    long nextNs() {
        return dueNs;
    }

    void run(MetadataImage image, long nowNs) {
        if (nowNs < dueNs) {
            return;
        }
        dueNs = Long.MAX_VALUE;
        if (RaiseLevel.isNeeded(image)) {
            commands.answer(
                    check.objection(),
                    objection -> onChecked(objection, image, nowNs),
                    error -> onChecked(Optional.of(error.toString()), image, nowNs));
        } else {
            submit(image, nowNs);
        }
    }

    private void onChecked(Optional<String> objection, MetadataImage image, long askedNs) {
        if (objection.isEmpty()) {
            submit(image, askedNs);
            return;
        }
        if (!objection.get().equals(lastObjection)) {
            lastObjection = objection.get();
            LOG.warn("The controller waits, and does not upgrade the metadata log. {}", lastObjection);
        }
        dueNs = askedNs + RECHECK_NS;
    }

    private void submit(MetadataImage image, long nowNs) {
        if (image.nextOffset() == 0) {
            submit(bootstrap.get(), nowNs, "Could not write the identity of the new cluster");
        } else if (Generation.isUnwritten(image)) { // it does nothing unless it is first
            submit(new BeginGeneration(), nowNs, "Could not record the quorum recovery in the history");
        }
        if (RaiseLevel.isNeeded(image)) {
            submit(raise.get(), nowNs, "Could not upgrade the metadata log");
        }
        if (MigrateOperatorFences.isNeeded(image)) {
            submit(new MigrateOperatorFences(), nowNs, "Could not migrate the operator fences of the earlier version");
        }
    }

    private void submit(Command<Boolean> command, long nowNs, String failure) {
        commands.urgent(command, nowNs, written -> {}, error -> {
            if (Errors.passes(error)) {
                dueNs = nowNs;
            }
            Errors.tell(LOG, error, failure);
        });
    }
}
