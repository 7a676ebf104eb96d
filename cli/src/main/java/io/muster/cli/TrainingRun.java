package io.muster.cli;

import io.muster.Muster;
import io.muster.agent.Ownership;
import io.muster.agent.Workload;
import io.muster.client.Answers;
import io.muster.client.ResourceSpec;
import io.muster.config.ports.FreePorts;
import io.muster.config.ports.PortBlock;
import io.muster.task.Waits;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Random;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.stream.Collectors;

/** What the launcher records for the AOT cache of {@code muster node}: three nodes start on loopback, and lose their controller. */
final class TrainingRun implements Workload {
    private static final List<Integer> NODES = List.of(1, 2, 3);
    private static final int PARTITIONS = 12;
    private static final Duration TIMEOUT = Duration.ofMinutes(2);

    private final Set<Ownership> owned = ConcurrentHashMap.newKeySet();

    private TrainingRun() {}

    /** Arguments: the launcher's list of classes, and a directory for the nodes. */
    static void main(String[] args) throws IOException, InterruptedException {
        // The list also has the classes of paths that this run does not take, such as TLS.
        for (String name : Files.readAllLines(Path.of(args[0]))) {
            try {
                Class.forName(name.replace('/', '.'), false, TrainingRun.class.getClassLoader());
            } catch (ClassNotFoundException | LinkageError e) {
                // The line names a lambda, or a class that this platform or version lacks.
            }
        }
        System.exit(new TrainingRun().failOver(Path.of(args[1])) ? 0 : 1);
    }

    private boolean failOver(Path directory) throws InterruptedException {
        FreePorts ports = new FreePorts(new Random());
        List<String> listeners =
                NODES.stream().map(_ -> PortBlock.HOST + ":" + ports.next()).toList();
        String voters = NODES.stream()
                .map(id -> id + "@" + PortBlock.HOST + ":" + ports.next())
                .collect(Collectors.joining(","));
        List<Muster> nodes = new ArrayList<>();
        for (int id : NODES) {
            nodes.add(Muster.builder()
                    .set("cluster.name", "training")
                    .set("node.id", Integer.toString(id))
                    .set("listener", listeners.get(id - 1))
                    .set("controller.quorum.voters", voters)
                    .set("controller.quorum.bootstrap.servers", String.join(",", listeners))
                    .set("log.dir", directory.resolve("node" + id).toString())
                    .shutdownHook(false)
                    .resource("work", ResourceSpec.of(PARTITIONS, 2))
                    .join(this));
        }
        if (!awaitServed()) {
            return false;
        }
        nodes.remove(Answers.await(nodes.getFirst().admin().describeQuorum()).getLeaderId() - 1)
                .kill();
        boolean isServed = awaitServed();
        nodes.forEach(Muster::kill);
        return isServed;
    }

    private boolean awaitServed() throws InterruptedException {
        return Waits.until(() -> owned.stream().filter(Ownership::isValid).count() == PARTITIONS, TIMEOUT);
    }

    @Override
    public void lead(Ownership ownership) {
        owned.add(ownership);
    }

    @Override
    public void release(Ownership ownership, Duration timeLeft) {
        owned.remove(ownership);
    }
}
