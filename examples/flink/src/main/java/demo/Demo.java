package demo;

import java.io.IOException;
import java.nio.file.Path;
import java.util.List;

/** Kills the leading job manager, and shows the restore. */
public final class Demo {
    private Demo() {}

    /** The argument names a {@link Backend}. */
    public static void main(String[] args) throws InterruptedException {
        try {
            run(Backend.valueOf(args[0]), Path.of("target", "run").toAbsolutePath());
        } catch (IOException e) {
            System.err.println(e.getMessage());
            System.exit(1);
        }
    }

    private static void run(Backend backend, Path directory) throws IOException, InterruptedException {
        System.out.printf(
                "Starting three job managers on %s, a task manager and a job. Their logs and the output are in %s%n",
                backend, directory);
        try (LocalCluster cluster = new LocalCluster(backend, directory)) {
            History history = cluster.history();
            cluster.start();
            cluster.awaitCheckpoints(3);
            System.out.printf(
                    "Job manager %d leads, and the job completes a checkpoint every second. Killing that job manager.%n",
                    history.leader());

            cluster.failLeader("KILL");
            History.Restore restore = history.restore();
            System.out.printf(
                    "Job manager %d took over. The job restored checkpoint %d, %d ms after the kill.%n",
                    history.leader(), restore.checkpoint(), restore.delay().toMillis());

            cluster.awaitCheckpoints(2);
            List<String> problems = cluster.stopAndCheck();
            if (!problems.isEmpty()) {
                throw new IOException(String.join("\n", problems));
            }
            System.out.printf(
                    "It went on to checkpoint %d. Its output has each number from 0 to %d once, with the right sum.%n",
                    history.newestCheckpoint(), cluster.output().lines().size() - 1);
        }
    }
}
