package io.muster.cli.command.storage;

import static org.assertj.core.api.Assertions.assertThat;

import io.muster.log.v1.Batch;
import io.muster.log.v1.BrokerRecord;
import io.muster.log.v1.Record;
import io.muster.metadata.image.MetadataImage;
import io.muster.net.HostPort;
import io.muster.node.config.NodeConfig;
import io.muster.node.config.NodeConfigReader;
import java.nio.file.Path;
import java.util.Map;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

class OldNodesTest {
    @Test
    void anInvalidAddressInTheLogIsSkipped(@TempDir Path dir) {
        NodeConfig config = NodeConfigReader.read(Map.of(
                "node.id", "1",
                "process.roles", "broker",
                "log.dir", dir.toString(),
                "listener", "127.0.0.1:9091",
                "controller.quorum.bootstrap.servers", "127.0.0.1:9092"));
        MetadataImage image = register(register(MetadataImage.EMPTY, 3, "bad_host"), 4, "127.0.0.1");

        assertThat(OldNodes.addresses(config, image))
                .containsExactly(new HostPort("127.0.0.1", 9092), new HostPort("127.0.0.1", 9094));
    }

    private static MetadataImage register(MetadataImage image, int id, String host) {
        BrokerRecord.Builder broker = BrokerRecord.newBuilder()
                .setBrokerId(id)
                .setIncarnation("first")
                .setDirectoryId("d" + id)
                .setHost(host)
                .setPort(9090 + id)
                .setCapacity(100);
        Batch batch = Batch.newBuilder()
                .setBaseOffset(image.nextOffset())
                .addRecords(Record.newBuilder().setBroker(broker))
                .build();
        return image.apply(batch).after();
    }
}
