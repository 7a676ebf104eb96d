package io.muster;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import io.muster.agent.Ownership;
import io.muster.agent.Workload;
import io.muster.client.ResourceSpec;
import io.muster.client.status.StatusWatch;
import io.muster.config.ports.PortBlock;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Random;
import java.util.concurrent.CopyOnWriteArrayList;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

@Tag("gate")
class SingletonsTest {
    private final List<Ownership> leads = new CopyOnWriteArrayList<>();
    private final Workload job = new Workload() {
        @Override
        public void lead(Ownership ownership) {
            leads.add(ownership);
        }

        @Override
        public void release(Ownership ownership, Duration timeLeft) {}
    };

    @AutoClose
    private final PortBlock ports = PortBlock.claim(new Random());

    @TempDir
    Path dir;

    private Muster.Builder node() {
        return Muster.builder()
                .set("cluster.name", "jobs")
                .set("node.id", "1")
                .set("log.dir", dir.toString())
                .set("listener", PortBlock.HOST + ":" + ports.port(1))
                .set("controller.quorum.voters", "1@" + PortBlock.HOST + ":" + ports.port(2));
    }

    @Test
    void aSingletonDoesNotRunOnAnOrdinaryResourceOfItsName() {
        try (Muster withoutWork =
                node().resource("report", ResourceSpec.of(2, 1)).join()) {
            await().atMost(Duration.ofSeconds(30))
                    .ignoreExceptions()
                    .until(() -> new StatusWatch(withoutWork.admin())
                                    .whole()
                                    .getCluster()
                                    .getObserved()
                                    .getServed()
                            == 2);
        }

        try (Muster member = node().singleton("report", job).join()) {
            await().atMost(Duration.ofSeconds(30))
                    .ignoreExceptions()
                    .until(() -> new StatusWatch(member.admin())
                            .whole()
                            .toString()
                            .contains("exists, but not as a singleton"));
            assertThat(leads).isEmpty();
        }
    }
}
