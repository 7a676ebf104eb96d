package io.muster.node;

import io.muster.agent.shell.Agent;
import io.muster.task.Periodic;
import java.io.File;
import java.nio.file.Path;
import java.util.function.Supplier;

/**
 * Checks the application's data directory off the agent's thread, because a failed disk can block the calls.
 *
 * @param problem why the data cannot be trusted; empty if it can
 * @param finishWrites ends Muster's own writes to the directory when the node stops
 */
public record DataCheck(Path dir, Supplier<String> problem, Runnable finishWrites) {
    private static final long INTERVAL_MS = 2_000;

    Periodic reportTo(Agent agent) {
        File file = dir.toFile();
        Periodic task = new Periodic(
                "the check of the data directory",
                () -> agent.dataChecked(file.getUsableSpace(), file.getTotalSpace(), problem.get()),
                () -> INTERVAL_MS);
        task.start(0);
        return task;
    }
}
