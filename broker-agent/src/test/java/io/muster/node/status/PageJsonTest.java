package io.muster.node.status;

import static org.assertj.core.api.Assertions.assertThat;

import io.muster.rpc.v1.BrokerInfo;
import io.muster.rpc.v1.HistoryChange;
import io.muster.rpc.v1.ListBrokersReply;
import io.muster.rpc.v1.ListResourcesReply;
import io.muster.rpc.v1.ResourceInfo;
import java.util.Map;
import org.junit.jupiter.api.Test;

class PageJsonTest {
    @Test
    void noPropertyShowsItsValue() {
        ResourceInfo.Builder resource = ResourceInfo.newBuilder()
                .setName("tokens")
                .setPartitions(3)
                .putAllProperties(Map.of("db.password", "s3 c", "retention", "7d"));
        String json = PageJson.of(
                ListResourcesReply.newBuilder().addResources(resource).build());

        assertThat(PageJson.read(json, ListResourcesReply.newBuilder()).getResourcesList())
                .containsExactly(resource.putAllProperties(Map.of("db.password", "REDACTED", "retention", "REDACTED"))
                        .build());
    }

    @Test
    void theHistoryShowsNoValueOfAProperty() {
        HistoryChange.Builder change = HistoryChange.newBuilder()
                .addEffects("now has 3 replicas instead of 2, properties hook=/T0/s3c, properties b=2 instead of none")
                .addEffects("now has weight 200 instead of 100");
        change.getCauseBuilder()
                .setSentence("Resource orders now has properties none instead of dsn=s3c, properties x");

        assertThat(PageJson.of(change.build()))
                .doesNotContain("s3c")
                .contains("3 replicas instead of 2, properties REDACTED", "weight 200 instead of 100");
    }

    @Test
    void theTextOfAnOlderBrokerIsRedacted() {
        BrokerInfo.Builder broker = BrokerInfo.newBuilder().setReason("pg://app:s3c@db is down");

        assertThat(PageJson.of(ListBrokersReply.newBuilder().addBrokers(broker).build()))
                .contains("pg://REDACTED@db is down");
    }
}
