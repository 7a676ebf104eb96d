package io.muster.it.compat;

import static org.assertj.core.api.Assertions.assertThat;

import io.muster.Muster;
import io.muster.agent.Workload;
import io.muster.config.ports.FreePorts;
import io.muster.testkit.witness.WitnessWorkload;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Random;
import java.util.concurrent.CopyOnWriteArrayList;

/** Nodes in the test's JVM with config files, for the commands that read one. Node 1 is the only voter. Not thread-safe. */
final class Nodes implements AutoCloseable {
    static final Duration TIMEOUT = Duration.ofSeconds(60);

    private final Path dir;
    private final FreePorts ports = new FreePorts(new Random());
    private final String bootstrap = freeAddress();
    private final List<Muster> running = new ArrayList<>();
    private final List<String> failures = new CopyOnWriteArrayList<>();

    /** The storage directory of node N is {@code dir/node-N}. */
    Nodes(Path dir) {
        this.dir = dir;
    }

    String freeAddress() {
        return "127.0.0.1:" + ports.next();
    }

    String bootstrap() {
        return bootstrap;
    }

    Path configure(int id, String roles, String... more) throws IOException {
        List<String> lines = new ArrayList<>(List.of(
                "node.id=" + id,
                "process.roles=" + roles,
                "log.dir=" + dir.resolve("node-" + id),
                "listener=" + (id == 1 ? bootstrap : freeAddress()),
                "controller.quorum.bootstrap.servers=" + bootstrap));
        if (id == 1) {
            String raft = freeAddress();
            lines.addAll(List.of("quorum.listener=" + raft, "controller.quorum.voters=1@" + raft));
        }
        lines.addAll(List.of(more));
        return Files.write(dir.resolve(id + ".properties"), lines);
    }

    Muster start(Path config) {
        return start(config, new WitnessWorkload(0, null, WitnessWorkload.INTERVAL));
    }

    Muster start(Path config, Workload workload) {
        Muster node = Muster.builder(config)
                .shutdownHook(false)
                .onFailure(exit -> failures.add(exit.reason()))
                .join(workload);
        running.add(node);
        return node;
    }

    /** The JSON output of a cluster command that must succeed. */
    String ask(String words, Object... more) {
        return Cli.ok(words + " -o json --bootstrap " + bootstrap, more);
    }

    @Override
    public void close() {
        running.forEach(Muster::kill);
        assertThat(failures).as("node failures").isEmpty();
    }
}
