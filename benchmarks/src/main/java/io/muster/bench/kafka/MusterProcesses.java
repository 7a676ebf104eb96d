package io.muster.bench.kafka;

import io.muster.client.Answers;
import io.muster.client.MusterAdmin;
import io.muster.rpc.v1.DescribeQuorumRequest;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;

/** {@code examples/kafka-broker}, with Muster's default settings. */
final class MusterProcesses extends ComparedCluster {
    private final Jvm jvm;

    /** @param jvm with the class path from {@link ExampleBuild} */
    MusterProcesses(Path directory, Jvm jvm) {
        super(directory);
        this.jvm = jvm;
    }

    @Override
    void format(int node) {
        writeConfig(
                node,
                "cluster.name=kafka-example\nlistener=" + address(node, Listener.MUSTER)
                        + "\ncontroller.quorum.bootstrap.servers=" + bootstrap(Listener.MUSTER) + "\n");
        try {
            Files.createDirectories(data(node));
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }

    private Path data(int node) {
        return disk(node).resolve("data");
    }

    @Override
    List<String> command(int node) {
        String port = Integer.toString(port(node, Listener.CLIENTS));
        return jvm.command("broker.KafkaBroker", config(node), data(node).toString(), port);
    }

    @Override
    int controller() {
        try (MusterAdmin admin = MusterAdmin.connect(bootstrap(Listener.MUSTER), TIMEOUT)) {
            return Answers.await(admin.describeQuorum(DescribeQuorumRequest.getDefaultInstance()))
                    .getLeaderId();
        }
    }

    @Override
    void rebalance() {}
}
