package io.muster.it.quorum;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import io.muster.client.MusterClient;
import io.muster.it.ProcessCluster;
import io.muster.it.compat.Nodes;
import io.muster.rpc.v1.DescribeQuorumRequest;
import java.io.File;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.HashSet;
import java.util.Map;
import java.util.Set;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

@Tag("quorum-7")
class IdleClusterTest {
    /** Longer than the interval at which voters exchange their positions. */
    private static final Duration QUIET = Duration.ofSeconds(6);

    @TempDir
    Path dir;

    @Test
    void anIdleClusterWritesNothingWhileItIsWatched() throws IOException {
        try (Nodes cluster = Nodes.prepare(dir, 3, 1, ProcessCluster.PRODUCTION_TIMEOUTS)
                        .startAll();
                MusterClient client = MusterClient.connect(cluster.bootstrap())) {
            cluster.create("orders", 4, 2);
            Set<Map<File, Long>> seen = new HashSet<>();

            await("no file changes")
                    .pollInterval(Duration.ofSeconds(1))
                    .during(QUIET)
                    .atMost(Duration.ofSeconds(40))
                    .until(() -> cluster.run("health").code() == 0 && !seen.add(modificationTimes()));

            assertThat(client.age()).isLessThan(QUIET);
            cluster.controller(admin -> admin.describeQuorum(
                    DescribeQuorumRequest.newBuilder().setStrict(true).build()));
            assertThat(seen).as("a strict read still writes a barrier").doesNotContain(modificationTimes());
        }
    }

    private Map<File, Long> modificationTimes() throws IOException {
        try (Stream<Path> files = Files.walk(dir)) {
            return files.map(Path::toFile).collect(Collectors.toMap(file -> file, File::lastModified));
        }
    }
}
