package io.muster;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.awaitility.Awaitility.await;

import io.muster.agent.Ownership;
import io.muster.agent.Partition;
import io.muster.agent.Workload;
import io.muster.client.Answers;
import io.muster.client.ResourceSpec;
import io.muster.client.status.StatusWatch;
import io.muster.config.ports.PortBlock;
import io.muster.error.MusterException;
import io.muster.rpc.v1.Finding;
import io.muster.rpc.v1.ListBrokersRequest;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Random;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.CopyOnWriteArrayList;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

@Tag("gate")
class OwnResourcesTest implements Workload {
    private static final Duration SOON = Duration.ofSeconds(30);
    private static final ResourceSpec ONE = ResourceSpec.of(1, 1);

    private final List<String> calls = new CopyOnWriteArrayList<>();
    private final Set<Partition> stored = ConcurrentHashMap.newKeySet();

    @AutoClose
    private final PortBlock ports = PortBlock.claim(new Random());

    @TempDir
    Path dir;

    @Override
    public void prepare(Partition partition) {
        stored.add(partition);
        calls.add("prepare " + partition);
    }

    @Override
    public void lead(Ownership ownership) {
        calls.add("lead " + ownership.partition());
    }

    @Override
    public void release(Ownership ownership, Duration timeLeft) {}

    @Override
    public void drop(Partition partition) {
        stored.remove(partition);
        calls.add("drop " + partition);
    }

    private Muster.Builder node() {
        return Muster.builder()
                .set("cluster.name", "own")
                .set("node.id", "1")
                .set("log.dir", dir.resolve("log").toString())
                .set("listener", PortBlock.HOST + ":" + ports.port(1))
                .set("controller.quorum.voters", "1@" + PortBlock.HOST + ":" + ports.port(2))
                .shutdownHook(false);
    }

    /** Empty for any resource. */
    private static List<String> registered(Muster.Builder builder, Workload workload) throws InterruptedException {
        try (Muster member = builder.join(workload)) {
            assertThat(member.awaitUnfenced(SOON)).isTrue();
            return Answers.await(member.admin().listBrokers(ListBrokersRequest.getDefaultInstance()))
                    .getBrokers(0)
                    .getWorkload()
                    .getResourcesList();
        }
    }

    @Test
    void namesDecideBeforeDeclarations() throws InterruptedException {
        assertThat(registered(node().resource("a", ONE).singleton("job", this), this))
                .containsExactly("a", "job");
        assertThat(registered(node().resource("a", ONE).handles("b").handlesAll(), this))
                .containsExactly("b");
        assertThat(registered(node().resource("a", ONE), Workloads.byResource(Map.of("c", this))))
                .containsExactly("c");
        assertThat(registered(node().resource("a", ONE).handlesAll(), this)).isEmpty();
        assertThat(registered(Muster.builder().dev().resource("a", ONE), this)).isEmpty();
    }

    @Test
    void aWorkloadWithoutResourcesIsRefusedBeforeAnythingIsWritten() {
        for (Muster.Builder builder : List.of(node(), node().singleton("job", this))) {
            assertThatThrownBy(() -> builder.join(this))
                    .isInstanceOf(MusterException.class)
                    .hasMessageContainingAll(".handles(\"orders\")", ".handlesAll()");
        }
        assertThat(dir).isEmptyDirectory();
    }

    @Test
    void aVoterWithoutABrokerNeedsNoResources() throws InterruptedException {
        try (Muster voter = node().set("process.roles", "controller").join(this)) {
            assertThat(voter.awaitOffset(0, SOON)).isTrue();
        }
    }

    @Test
    void namesThatCannotBeRegisteredFailTheStart() {
        assertThatThrownBy(() -> node().handles("a\nb").join(this)).hasMessageContaining("control character");
        assertThatThrownBy(() -> withSingletons(1_300).join())
                .isInstanceOf(MusterException.class)
                .hasMessageContainingAll("1300 singleton jobs (job-0000", "job-0004");
    }

    @Test
    void aThousandSingletonsWithTheLongestNamesAreRegistered() throws InterruptedException {
        assertThat(registered(withSingletons(1_000).handles("orders"), this)).hasSize(1_001);
    }

    private Muster.Builder withSingletons(int count) {
        Muster.Builder member = node();
        for (int i = 0; i < count; i++) {
            member.singleton("job-%04d".formatted(i) + "x".repeat(192), this);
        }
        return member;
    }

    @Test
    void dataOfAnUndeclaredResourceIsKeptUntilTheWorkloadHandlesItAgain() throws IOException {
        try (Muster member = store().handlesAll().join(this)) {
            Answers.await(member.admin().ensureResource("ledger", ONE.durable()));
            await().atMost(SOON).until(() -> calls.contains("lead ledger/0"));
        }
        calls.clear();

        try (Muster member = store().join(this)) {
            await().atMost(SOON).until(() -> calls.contains("lead orders/0"));
            await().atMost(SOON)
                    .ignoreExceptions()
                    .untilAsserted(() -> assertThat(
                                    new StatusWatch(member.admin()).whole().getFindingsList())
                            .extracting(Finding::getSentence)
                            .anyMatch(sentence -> sentence.contains("handles(\"ledger\", ...)")));
        }
        assertThat(calls).noneMatch(call -> call.contains("ledger"));

        try (Muster member = store().handles("orders", "ledger").join(this)) {
            await().atMost(SOON).until(() -> calls.contains("lead ledger/0"));
            assertThat(member.leaderOf("ledger", 0)).isPresent();
        }
        assertThat(calls).noneMatch(call -> call.startsWith("drop"));
    }

    private Muster.Builder store() throws IOException {
        Path data = Files.createDirectories(dir.resolve("data"));
        return node().resource("orders", ONE).data(DataDirectory.forced(data).storedExactly(Set.copyOf(stored)));
    }
}
