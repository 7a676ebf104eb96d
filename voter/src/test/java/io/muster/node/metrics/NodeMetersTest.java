package io.muster.node.metrics;

import static org.assertj.core.api.Assertions.assertThat;

import io.muster.node.Promtool;
import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import org.junit.jupiter.api.Test;

class NodeMetersTest {

    @Test
    void promtoolFindsNothingToBlame() throws Exception {
        try (NodeMeters meters = new NodeMeters("0.1.0", 1, "controller,broker", null)) {
            assertThat(Promtool.complaints(scrape(meters))).isEmpty();
        }
    }

    @Test
    void tellsWhatRunsHere() throws IOException {
        try (NodeMeters meters = new NodeMeters("0.1.0", 1, "broker", null)) {
            assertThat(scrape(meters))
                    .contains("muster_info{node_id=\"1\",roles=\"broker\",version=\"0.1.0\"} 1")
                    .contains("jvm_memory_used_bytes");
        }
    }

    @Test
    void theMetersOfTheJvmAreNotBoundDuringTheStart() {
        try (NodeMeters meters = new NodeMeters("0.1.0", 1, "broker", null)) {
            assertThat(meters.registry().find("jvm.memory.used").meters()).isEmpty();
            meters.showJvm();
            assertThat(meters.registry().find("jvm.memory.used").meters()).isNotEmpty();
        }
    }

    @Test
    void openMetricsAreWrittenForWhoAsksForThem() throws IOException {
        try (NodeMeters meters = new NodeMeters("0.1.0", 1, "broker", null)) {
            String type = meters.page().contentType("application/openmetrics-text;version=1.0.0,text/plain;q=0.5");
            var out = new ByteArrayOutputStream();
            meters.page().write(out, type);
            assertThat(type).startsWith("application/openmetrics-text");
            assertThat(out.toString(StandardCharsets.UTF_8)).endsWith("# EOF\n");
        }
    }

    @Test
    void labelsAreInSnakeCase() {
        assertThat(NodeMeters.snakeCase("statusCode")).isEqualTo("status_code");
        assertThat(NodeMeters.snakeCase("already_so")).isEqualTo("already_so");
    }

    private static String scrape(NodeMeters meters) throws IOException {
        var out = new ByteArrayOutputStream();
        meters.page().write(out, meters.page().contentType(""));
        return out.toString(StandardCharsets.UTF_8);
    }
}
