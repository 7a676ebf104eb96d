package io.muster.controller.duties;

import java.util.Optional;
import java.util.concurrent.CompletionStage;

/**
 * Asks the running voters for their versions before the format level is raised. Raft commits an entry before it is decoded, so an older voter
 * would store one that it cannot read, and could never start on its directory again.
 *
 * <p>A starting voter makes the same check, and waits while an older voter answers. A silent voter delays neither check.
 */
@FunctionalInterface
public interface RaiseCheck {
    /** Completes with the reason why the level must not be raised now. Does not block. */
    CompletionStage<Optional<String>> objection();
}
