package io.muster.it.compat;

import static org.assertj.core.api.Assertions.assertThat;

import java.nio.file.Path;
import java.util.Set;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

/** Compares the routes, JSON and metrics of a running cluster with their baselines. */
@Timeout(value = 3, unit = TimeUnit.MINUTES) // a stream that stays silent
@Tag("gate")
class ServedSurfaceTest {
    @AutoClose
    private static SampleCluster cluster;

    @BeforeAll
    static void start(@TempDir Path dir) throws Exception {
        cluster = new SampleCluster(dir);
        cluster.start();
    }

    @BeforeEach
    void settle() {
        cluster.awaitSettled();
    }

    @Test
    void httpRoutes() throws Exception {
        Baseline.named("http-routes").check(HttpSurface.of(cluster));
    }

    @Test
    void httpJson() throws Exception {
        Baseline.named("http-json").check(HttpJson.of(cluster));
    }

    @Test
    void commandJson() throws Exception {
        Baseline.named("command-json").check(CommandJson.of(cluster));
    }

    @Test
    void metrics() throws Exception {
        Baseline.named("metrics").check(MetricSurface.of(cluster.body("GET", "/metrics")));
    }

    @Test
    void aPlantedRouteThatTheNodeDoesNotServeIsFound() throws Exception {
        // Both are candidates: the sources contain the words.
        Set<String> released = Set.of("GET /verbose", "GET /status/api/Drain", "POST /status/api/Drain");

        assertThat(Baseline.breaks(released, HttpSurface.of(cluster)))
                .containsExactlyInAnyOrder("lost: GET /verbose", "lost: GET /status/api/Drain");
    }
}
