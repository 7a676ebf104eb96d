package io.muster;

import io.muster.agent.Workload;
import io.muster.config.ports.FreePorts;
import io.muster.error.ErrorCode;
import io.muster.error.MusterException;
import io.muster.metadata.storage.FileTree;
import io.muster.task.Waits;
import io.muster.text.Lengths;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.Random;
import java.util.UUID;

/** A cluster of one node whose data lasts as long as the process. Stateless. */
final class DevCluster {
    private static final Duration START_MAX = Duration.ofMinutes(1);
    private static final Duration CLOSING_MAX = Duration.ofSeconds(30);

    private DevCluster() {}

    static Muster join(Workload workload) {
        try {
            Path dir = Files.createTempDirectory("muster-dev-");
            FreePorts ports = new FreePorts(new Random());
            String listener = "127.0.0.1:" + ports.next();
            String quorum = "127.0.0.1:" + ports.next();
            Muster muster = Muster.builder()
                    .set("node.id", "1")
                    .set("process.roles", "controller,broker")
                    .set("log.dir", dir.resolve("data").toString())
                    .set("listener", listener)
                    .set("quorum.listener", quorum)
                    .set("controller.quorum.voters", "1@" + quorum)
                    .set("controller.quorum.bootstrap.servers", listener)
                    .set("cluster.name", UUID.randomUUID().toString())
                    .join(workload);
            Runtime.getRuntime().addShutdownHook(new Thread(() -> deleteAfter(muster, dir), "muster-dev-end"));
            awaitReady(muster);
            return muster;
        } catch (IOException e) {
            throw new MusterException(ErrorCode.UNAVAILABLE, "Cannot start a development cluster: " + e + ".", e);
        }
    }

    /** An unhealthy workload ends the wait: it may need the returned member to become healthy. */
    private static void awaitReady(Muster muster) {
        String problem;
        try {
            if (Waits.until(() -> muster.state() == MemberState.ACTIVE || !muster.isApplicationHealthy(), START_MAX)) {
                return;
            }
            problem = "it was not ready within " + Lengths.words(START_MAX) + " "
                    + muster.health().problems() + ". Check the log of io.muster.";
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
            problem = "the thread was interrupted.";
        }
        muster.kill();
        throw new MusterException(ErrorCode.UNAVAILABLE, "Cannot start a development cluster: " + problem);
    }

    /** Runs while the JVM shuts down; the member closes at the same time. */
    private static void deleteAfter(Muster muster, Path dir) {
        try {
            muster.awaitExit(CLOSING_MAX);
            FileTree.delete(dir);
        } catch (IOException | InterruptedException e) {
            System.err.println("muster: could not delete " + dir + ": " + e);
        }
    }
}
