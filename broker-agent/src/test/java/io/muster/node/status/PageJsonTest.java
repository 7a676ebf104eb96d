package io.muster.node.status;

import static org.assertj.core.api.Assertions.assertThat;

import io.muster.rpc.v1.BrokerInfo;
import io.muster.rpc.v1.ListBrokersReply;
import io.muster.rpc.v1.ListResourcesReply;
import io.muster.rpc.v1.ResourceInfo;
import java.util.Map;
import org.junit.jupiter.api.Test;

class PageJsonTest {
    @Test
    void propertiesAreRedactedByKey() {
        ResourceInfo.Builder resource = ResourceInfo.newBuilder()
                .setName("tokens")
                .setPartitions(3)
                .putAllProperties(Map.of("db.password", "s3 c", "retention", "7d"));
        String json = PageJson.of(
                ListResourcesReply.newBuilder().addResources(resource).build());

        assertThat(PageJson.read(json, ListResourcesReply.newBuilder()).getResourcesList())
                .containsExactly(
                        resource.putProperties("db.password", "REDACTED").build());
    }

    @Test
    void theTextOfAnOlderBrokerIsRedacted() {
        BrokerInfo.Builder broker = BrokerInfo.newBuilder().setReason("pg://app:s3c@db is down");

        assertThat(PageJson.of(ListBrokersReply.newBuilder().addBrokers(broker).build()))
                .contains("pg://REDACTED@db is down");
    }
}
