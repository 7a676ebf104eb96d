package demo;

import java.io.IOException;
import java.nio.file.Path;
import java.time.Duration;

/** Kills the primary, and shows the failover. */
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
        System.out.printf("Starting a primary and a backup on %s. The logs are in %s%n", backend, directory);
        try (LocalCluster cluster = new LocalCluster(backend, directory)) {
            Pair pair = cluster.start(true);
            System.out.println("The primary acknowledges messages, and the backup is in sync. Killing the primary.");

            Duration wait = pair.failOver(1, "KILL");
            System.out.printf("The backup took over. The producer waited %d ms.%n", wait.toMillis());

            int acknowledged = pair.ledger().ids().size();
            pair.check(2);
            System.out.printf("The backup has all %d acknowledged messages.%n", acknowledged);
        }
    }
}
