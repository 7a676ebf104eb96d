package io.muster.node.status;

import static org.assertj.core.api.Assertions.assertThat;

import com.google.gson.JsonArray;
import com.google.gson.JsonObject;
import com.google.gson.JsonParser;
import io.muster.client.MusterAdmin;
import io.muster.rpc.v1.BrokerInfo;
import io.muster.rpc.v1.BrokerStatus;
import io.muster.rpc.v1.ResourceSpread;
import io.muster.rpc.v1.StatusReport;
import org.junit.jupiter.api.Test;

class EmbeddedReportTest {
    @Test
    void valuesAreThoseOfProtobufsJson() {
        StatusReport.Builder report = StatusReport.newBuilder();
        report.getClusterBuilder()
                .addBrokers(BrokerInfo.newBuilder()
                        .setId(1)
                        .setReason("a \"quote\"\n")
                        .setStateSinceMs(Long.MAX_VALUE)
                        .setLastContactMs(-1)
                        .setLeaders(2)
                        .setReplicas(3)
                        .setCapacity(4)
                        .setEndpoint("host:1")
                        .setRack("a")
                        .setVersion("1.2")
                        .setVoter(true)
                        .setObserved(BrokerStatus.newBuilder()
                                .setSilent(true)
                                .setFailingReplicas(5)
                                .setStuckReplicas(6))
                        .setOperation(59))
                .addBrokers(BrokerInfo.newBuilder()
                        .setId(7)
                        .setCordoned(true)
                        .setObserved(BrokerStatus.getDefaultInstance()))
                .addResources(ResourceSpread.newBuilder()
                        .setName("orders")
                        .addReplicas(3)
                        .addReplicas(0));
        JsonArray brokers = parse(PageJson.of(report.getCluster())).getAsJsonArray("brokers");

        JsonObject embedded = parse(EmbeddedReport.of(report.build()));

        assertThat(embedded.get("replicas")).hasToString("[[3,0]]");
        assertThat(embedded.getAsJsonObject("brokers").asMap())
                .containsKeys("id", "operation", "observed")
                .allSatisfy((name, column) -> {
                    JsonArray expected = new JsonArray();
                    brokers.forEach(
                            broker -> expected.add(broker.getAsJsonObject().get(name)));
                    assertThat(column).isEqualTo(expected);
                });
    }

    @Test
    void aReportWithoutAControllerGetsNoEmptyCluster() {
        JsonObject embedded = parse(EmbeddedReport.of(StatusReport.getDefaultInstance()));

        assertThat(embedded.getAsJsonObject("rest").keySet()).contains("nodes").doesNotContain("cluster");
    }

    @Test
    void aNodeThatKnowsNoControllerDoesNotWaitForOne() {
        try (var stream = new StatusStream(
                MusterAdmin.connect("127.0.0.1:1", StatusStream.TIMEOUT), 4, "--bootstrap a:1", false, () -> false)) {
            assertThat(stream.current(Runnable::run))
                    .isCompletedWithValue(
                            "{\"node\":4,\"options\":\"--bootstrap a:1\",\"hasActions\":false,\"hasNoController\":true}");
        }
    }

    private static JsonObject parse(String json) {
        return JsonParser.parseString(json).getAsJsonObject();
    }
}
