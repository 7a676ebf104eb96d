package io.muster.controller.duties;

import io.muster.controller.decide.resource.DeleteUnusedNames;
import io.muster.controller.decide.resource.DeleteUnusedNames.Name;
import io.muster.controller.decide.resource.UnusedNames;
import io.muster.controller.submit.Errors;
import io.muster.logging.SafeLogger;
import io.muster.metadata.image.MetadataImage;
import java.time.Duration;
import java.util.HashMap;
import java.util.Map;
import java.util.Set;
import java.util.stream.Collectors;

/** Deletes the elections that have been {@linkplain UnusedNames unused} for an hour. A new controller begins that hour again. Not thread-safe. */
final class UnusedNamesDuty {
    private static final SafeLogger LOG = SafeLogger.of(UnusedNamesDuty.class);
    private static final long KEPT_NS = Duration.ofHours(1).toNanos();
    private static final long PAUSE_NS = Duration.ofMinutes(1).toNanos();

    private final DutyCommands commands;
    private Map<Name, Long> unusedSinceNs = Map.of();
    private long dueNs;

    UnusedNamesDuty(DutyCommands commands, long nowNs) {
        this.commands = commands;
        this.dueNs = nowNs;
    }

    void run(MetadataImage committed, long nowNs) {
        if (nowNs < dueNs) {
            return;
        }
        dueNs = nowNs + PAUSE_NS;
        Map<Name, Long> unused = new HashMap<>();
        UnusedNames.oldestFirst(committed)
                .map(Name::of)
                .forEach(name -> unused.put(name, unusedSinceNs.getOrDefault(name, nowNs)));
        unusedSinceNs = unused;
        Set<Name> expired = unused.entrySet().stream()
                .filter(since -> nowNs - since.getValue() >= KEPT_NS)
                .map(Map.Entry::getKey)
                .collect(Collectors.toSet());
        if (!expired.isEmpty()) {
            commands.normal(
                    new DeleteUnusedNames(expired),
                    nowNs,
                    _ -> {},
                    error -> Errors.tell(LOG, error, "Could not delete unused elections"));
        }
    }

    long nextNs() {
        return dueNs;
    }
}
