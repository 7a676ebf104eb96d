package io.muster.controller.duties;

import io.muster.controller.decide.membership.ForgetBrokers;
import io.muster.controller.liveness.FailureDetector;
import io.muster.controller.submit.Errors;
import io.muster.logging.SafeLogger;
import io.muster.metadata.image.MetadataImage;
import java.util.concurrent.TimeUnit;
import java.util.function.Supplier;

/** Forgets stopped, empty brokers if {@code broker.forget.after.ms} is set. Not thread-safe. */
final class ForgetDuty {
    private static final SafeLogger LOG = SafeLogger.of(ForgetDuty.class);
    private static final long PAUSE_NS = TimeUnit.SECONDS.toNanos(1);

    private final DutyCommands commands;
    private final FailureDetector failures;
    private final Supplier<DutySettings> settings;
    private long dueNs;
    private boolean inProgress;

    ForgetDuty(DutyCommands commands, FailureDetector failures, Supplier<DutySettings> settings, long nowNs) {
        this.commands = commands;
        this.failures = failures;
        this.settings = settings;
        this.dueNs = nowNs;
    }

    void run(MetadataImage committed, long nowNs, long clockMs) {
        if (nowNs < nextNs()) {
            return;
        }
        dueNs = nowNs + PAUSE_NS;
        var command =
                new ForgetBrokers(failures.silentBrokers(nowNs), settings.get().forgetAfterMs());
        if (!command.due(committed, clockMs).isEmpty()) {
            inProgress = true;
            commands.normal(command, nowNs, forgotten -> inProgress = false, error -> {
                inProgress = false;
                Errors.tell(LOG, error, "Could not forget stopped brokers");
            });
        }
    }

    long nextNs() {
        return inProgress || settings.get().forgetAfterMs() == 0 ? Long.MAX_VALUE : dueNs;
    }
}
