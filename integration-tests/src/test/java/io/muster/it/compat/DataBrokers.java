package io.muster.it.compat;

import static org.assertj.core.api.Assertions.assertThat;

import io.muster.DataDirectory;
import io.muster.Muster;
import io.muster.agent.Workload;
import io.muster.testkit.witness.WitnessWorkload;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.function.Function;

/** Brokers with data ids and automatic ids, in the directory layout of a {@link Fixture}. Not thread-safe. */
final class DataBrokers implements AutoCloseable {
    private final Nodes nodes;
    private final Path dir;
    private final List<Muster> running = new ArrayList<>();
    private final List<String> failures = new CopyOnWriteArrayList<>();

    DataBrokers(Nodes nodes, Path dir) {
        this.nodes = nodes;
        this.dir = dir;
    }

    /** Does not wait until it is unfenced. */
    Muster join(int id, Workload workload) throws IOException {
        Path config = nodes.configure(id, "broker", "broker.rack=rack-" + id, "broker.tags=disk=ssd");
        Path data = Files.createDirectories(dir.resolve("data-" + id));
        return launch(
                Muster.builder(config).data(DataDirectory.forced(data).storedExactly(nodes.replicasOf(id))), workload);
    }

    /** A broker without data. Does not wait until it is unfenced. */
    void joinWithSingletons(int id, List<String> names, Function<String, Workload> workloads) throws IOException {
        Muster.Builder builder = prepare(Muster.builder(nodes.configure(id, "broker")));
        names.forEach(name -> builder.singleton(name, workloads.apply(name)));
        running.add(builder.join());
    }

    Muster start(int id) throws IOException, InterruptedException {
        return unfenced(join(id, witness()));
    }

    Muster startAutomatic(String logDir) throws InterruptedException {
        Muster.Builder builder = Muster.builder()
                .set("node.id", "auto")
                .set("process.roles", "broker")
                .set("log.dir", dir.resolve(logDir).toString())
                .set("listener", nodes.freeAddress())
                .set("controller.quorum.bootstrap.servers", nodes.bootstrap());
        return unfenced(launch(builder, witness()));
    }

    private Muster launch(Muster.Builder builder, Workload workload) {
        Muster broker = prepare(builder).handlesAll().join(workload);
        running.add(broker);
        return broker;
    }

    private Muster.Builder prepare(Muster.Builder builder) {
        return builder.formatIfBlank(Fixture.CLUSTER_ID)
                .set("shutdown.timeout.ms", "1000")
                .shutdownHook(false)
                .onFailure(exit -> failures.add(exit.reason()));
    }

    private static Workload witness() {
        return new WitnessWorkload(0, null, WitnessWorkload.INTERVAL);
    }

    private static Muster unfenced(Muster broker) throws InterruptedException {
        assertThat(broker.awaitUnfenced(Nodes.TIMEOUT))
                .as("broker %d is unfenced", broker.nodeId())
                .isTrue();
        return broker;
    }

    @Override
    public void close() {
        running.forEach(Muster::kill);
        assertThat(failures).as("broker failures").isEmpty();
    }
}
