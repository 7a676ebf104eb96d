package io.muster.node;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import io.muster.client.locate.KnownCluster;
import io.muster.client.locate.NodeSurvey;
import io.muster.client.transport.Channels;
import io.muster.metadata.image.broker.Broker;
import io.muster.rpc.v1.NodeStatus;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.CopyOnWriteArrayList;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

@Timeout(180)
@Tag("gate")
class KnownBrokersTest {
    @Test
    void aBrokerKnowsOnlyItselfButFindsAllWhenAsked(@TempDir Path dir) throws Exception {
        try (LocalCluster cluster = new LocalCluster(dir, 1, 4, "controller");
                KnownCluster throughBroker = KnownCluster.of(cluster.address(2), Channels.plain())) {
            cluster.start(1, 2, 3, 4);
            cluster.awaitUnfenced();
            cluster.create("orders", 6, 3);
            await().until(() -> cluster.led() == 6);
            MusterNode broker = cluster.node(2);

            assertThat(broker.image().brokers()).extracting(Broker::id).containsExactly(2);
            assertThat(cluster.describe(2).getControllerId()).isEqualTo(1);
            assertThat(broker.membership().members()).hasSize(3);
            assertThat(new NodeSurvey(throughBroker, Channels.plain(), Duration.ofSeconds(30))
                            .inspectAll()
                            .getNodesList())
                    .extracting(NodeStatus::getId)
                    .containsExactly(1, 2, 3, 4);

            List<Boolean> agreements = new CopyOnWriteArrayList<>();
            broker.routes().routes();
            broker.onMembers(
                    members -> agreements.add(broker.routes().routes().members().size() >= members.size()));
            cluster.start(5);
            await().until(() -> broker.membership().members().size() == 4);
            assertThat(broker.routes().routes().members()).hasSize(4);
            assertThat(agreements).containsOnly(true);

            cluster.node(5).close();
            cluster.node(4).close();
            await().until(() -> broker.membership().members().size() == 2);
            assertThat(broker.image().brokers()).extracting(Broker::id).containsExactly(2);
        }
    }
}
