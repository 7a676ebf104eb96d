package io.muster.bench.breadth;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.List;
import org.junit.jupiter.api.Test;

class CoverageOfReadsTest {
    /** These use no cluster, need a stopped node, or run until they are ended. */
    private static final String NOT_TIMED = "demo|node|simulate|torment|witness.*|config check|cert .*|context .*"
            + "|storage (random-uuid|format|restore)|quorum (inspect|recover)|restart run|(routes|operations) watch";

    @Test
    void eachCommandIsTimedOrChangesTheCluster() {
        List<String> reads = Commands.reads();

        assertThat(Commands.all()
                        .filter(command -> command.findOption("--dry-run") == null)
                        .map(Commands::name)
                        .filter(name -> reads.stream().noneMatch(line -> (line + " ").startsWith(name + " "))))
                .allMatch(name -> name.matches(NOT_TIMED));
    }

    @Test
    void theRoutesComeFromTheDocumentationOfTheListener() {
        assertThat(HttpRoutes.documented()).contains("/metrics", "/routes", "/can-stop");
    }
}
