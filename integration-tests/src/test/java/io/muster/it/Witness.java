package io.muster.it;

import static org.assertj.core.api.Assertions.assertThat;

import io.muster.agent.Workload;
import io.muster.net.HostPort;
import io.muster.testkit.witness.Overlap;
import io.muster.testkit.witness.WitnessSink;
import io.muster.testkit.witness.WitnessWorkload;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.time.Duration;
import java.util.List;

/** Watches the work itself: the owners of all partitions report to it. Thread-safe. */
public final class Witness implements AutoCloseable {
    private static final Duration PATIENCE = Duration.ofSeconds(90);

    private final WitnessSink sink;

    public Witness() {
        try {
            sink = WitnessSink.start();
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }

    /** The arguments of a node that reports here. */
    public List<String> nodeArgs() {
        return List.of("--workload", "witness", "--witness-sink", sink.address(), "--witness-interval", "200ms");
    }

    /** The workload of a node in this JVM that reports here. */
    public Workload workload(int node) {
        return new WitnessWorkload(node, HostPort.parse(sink.address()).bindAddress(), Duration.ofMillis(200));
    }

    /** All partitions are served from now on, and none ever had two owners. */
    public void seesAllServedByOneOwner(ProcessCluster cluster) throws InterruptedException {
        seesAllServedByOneOwner(cluster.partitions().size());
    }

    public void seesAllServedByOneOwner(int partitions) throws InterruptedException {
        assertThat(sink.awaitAllServed(partitions, System.nanoTime(), PATIENCE))
                .as("all partitions are served")
                .isTrue();
        assertThat(sink.overlaps()).isEmpty();
    }

    public List<Overlap> overlaps() {
        return sink.overlaps();
    }

    @Override
    public void close() {
        sink.close();
    }
}
