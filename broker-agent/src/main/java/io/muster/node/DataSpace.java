package io.muster.node;

import io.muster.agent.shell.Agent;
import io.muster.task.Periodic;
import java.io.File;
import java.nio.file.Path;

/** Measures the application's data directory off the agent's thread, because a failed disk can block the call. */
final class DataSpace {
    private static final long INTERVAL_MS = 5_000;

    private DataSpace() {}

    static Periodic report(Path dataDir, Agent agent) {
        File dir = dataDir.toFile();
        Periodic task = new Periodic(
                "measuring the data directory",
                () -> agent.dataSpace(dir.getUsableSpace(), dir.getTotalSpace()),
                () -> INTERVAL_MS);
        task.start(0);
        return task;
    }
}
