package io.muster.node.status;

import com.google.gson.stream.JsonWriter;
import io.muster.rpc.v1.BrokerInfo;
import io.muster.rpc.v1.BrokerStatus;
import io.muster.rpc.v1.ResourceSpread;
import io.muster.rpc.v1.StatusReport;
import java.io.IOException;
import java.io.StringWriter;
import java.io.UncheckedIOException;
import java.util.Map;

/**
 * The status report as the page embeds it; {@code cluster.js} unpacks it. Protobuf's reflective JSON printer would take most of the time
 * to the first view of a large cluster, so the lists that grow with the brokers are written directly. The latest changes are left to
 * the status stream. Stateless.
 */
final class EmbeddedReport {
    /** The fields that the page uses, with the values of protobuf's JSON. */
    private static final Map<String, Column> BROKER_COLUMNS = Map.ofEntries(
            Map.entry("id", (json, broker) -> json.value(broker.getId())),
            Map.entry("state", (json, broker) -> json.value(broker.getState().name())),
            Map.entry("reason", (json, broker) -> json.value(broker.getReason())),
            Map.entry("stateSinceMs", (json, broker) -> json.value(Long.toString(broker.getStateSinceMs()))),
            Map.entry("lastContactMs", (json, broker) -> json.value(Long.toString(broker.getLastContactMs()))),
            Map.entry("leaders", (json, broker) -> json.value(broker.getLeaders())),
            Map.entry("replicas", (json, broker) -> json.value(broker.getReplicas())),
            Map.entry("capacity", (json, broker) -> json.value(broker.getCapacity())),
            Map.entry("endpoint", (json, broker) -> json.value(broker.getEndpoint())),
            Map.entry("rack", (json, broker) -> json.value(broker.getRack())),
            Map.entry("version", (json, broker) -> json.value(broker.getVersion())),
            Map.entry("applicationVersion", (json, broker) -> json.value(broker.getApplicationVersion())),
            Map.entry("voter", (json, broker) -> json.value(broker.getVoter())),
            Map.entry("observed", EmbeddedReport::writeObserved),
            Map.entry("cordoned", (json, broker) -> json.value(broker.getCordoned())),
            Map.entry(
                    "operation",
                    (json, broker) -> json.value(broker.hasOperation() ? Long.toString(broker.getOperation()) : null)));

    private interface Column {
        void write(JsonWriter json, BrokerInfo broker) throws IOException;
    }

    private EmbeddedReport() {}

    /** The vitals are left to the status stream. */
    private static void writeObserved(JsonWriter json, BrokerInfo broker) throws IOException {
        BrokerStatus status = broker.getObserved();
        json.beginObject();
        json.name("up").value(status.getUp());
        json.name("silent").value(status.getSilent());
        json.name("failingReplicas").value(status.getFailingReplicas());
        json.name("stuckReplicas").value(status.getStuckReplicas());
        json.name("departed").value(status.getDeparted());
        json.endObject();
    }

    static String of(StatusReport report) {
        StatusReport.Builder rest = report.toBuilder();
        if (rest.hasCluster()) {
            rest.getClusterBuilder()
                    .clearBrokers()
                    .clearChanges()
                    .getResourcesBuilderList()
                    .forEach(ResourceSpread.Builder::clearReplicas);
        }
        StringWriter text = new StringWriter();
        try (JsonWriter json = new JsonWriter(text)) {
            json.beginObject().name("rest").jsonValue(PageJson.of(rest.build()));
            json.name("brokers").beginObject();
            for (Map.Entry<String, Column> column : BROKER_COLUMNS.entrySet()) {
                json.name(column.getKey()).beginArray();
                for (BrokerInfo broker : report.getCluster().getBrokersList()) {
                    column.getValue().write(json, broker);
                }
                json.endArray();
            }
            json.endObject().name("replicas").beginArray();
            for (ResourceSpread resource : report.getCluster().getResourcesList()) {
                json.jsonValue(resource.getReplicasList().toString());
            }
            json.endArray().endObject();
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
        return text.toString();
    }
}
