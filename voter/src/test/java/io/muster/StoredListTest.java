package io.muster;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.awaitility.Awaitility.await;

import io.muster.agent.Ownership;
import io.muster.agent.Partition;
import io.muster.agent.Workload;
import io.muster.client.Answers;
import io.muster.client.ResourceSpec;
import io.muster.error.MusterException;
import io.muster.node.LocalCluster;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.CopyOnWriteArrayList;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

/** A member that does not list its stored partitions. */
@Timeout(120)
@Tag("gate")
class StoredListTest implements Workload {
    private static final Duration SOON = Duration.ofSeconds(60);
    private static final ResourceSpec DURABLE = ResourceSpec.of(2, 1).durable();

    @TempDir
    Path dir;

    private final Set<Partition> stored = ConcurrentHashMap.newKeySet();
    private final List<String> calls = new CopyOnWriteArrayList<>();

    @Override
    public void prepare(Partition partition) {
        stored.add(partition);
        calls.add("prepare");
    }

    @Override
    public void lead(Ownership ownership) {
        calls.add("lead");
    }

    @Override
    public void release(Ownership ownership, Duration timeLeft) {}

    @Override
    public void drop(Partition partition) {
        calls.add("drop");
    }

    private static Muster.Builder node(LocalCluster cluster) {
        return Muster.builder(cluster.config(1))
                .handles("shards")
                .shutdownHook(false)
                .onFailure(exit -> {});
    }

    private void awaitLeads() {
        await().atMost(SOON).until(() -> calls.stream().filter("lead"::equals).count() == 2);
    }

    @Test
    void itCannotDeclareADurableResourceUnlessThatAllowsUncleanElections() {
        try (LocalCluster cluster = new LocalCluster(dir, 1, 0)) {
            assertThatThrownBy(() -> node(cluster).resource("shards", DURABLE).join(this))
                    .isInstanceOf(MusterException.class)
                    .hasMessageContainingAll("shards", "storedExactly", "withUncleanElection");

            try (Muster member = node(cluster)
                    .resource("shards", DURABLE.withUncleanElection())
                    .join(this)) {
                awaitLeads();
                assertThat(Answers.await(member.admin().listBrokers())
                                .getBrokers(0)
                                .getTagsMap())
                        .isEmpty();
            }
        }
    }

    /** With buffered writes, an unclean stop would leave the partitions waiting for an operator. */
    @Test
    void aStartThatFailsCostsACompleteCopyNothing() throws Exception {
        Path store = Files.createDirectory(dir.resolve("store"));
        try (LocalCluster cluster = new LocalCluster(dir, 1, 0)) {
            try (Muster unused = node(cluster)
                    .data(DataDirectory.buffered(store, () -> {}).storedExactly(stored))
                    .resource("shards", DURABLE)
                    .join(this)) {
                awaitLeads();
            }
            calls.clear();

            try (Muster unlisted =
                    node(cluster).data(DataDirectory.buffered(store, () -> {})).join(this)) {
                assertThat(unlisted.awaitExit(SOON).orElseThrow().reason()).contains("shards/0", "storedExactly");
            }
            assertThat(calls).isEmpty();

            try (Muster unused = node(cluster)
                    .data(DataDirectory.buffered(store, () -> {}).storedExactly(stored))
                    .join(this)) {
                awaitLeads();
                assertThat(store.resolve("muster-data.properties")).content().doesNotContain("unclean");
            }
        }
    }
}
