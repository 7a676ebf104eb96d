package io.muster.client;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.awaitility.Awaitility.await;

import io.micrometer.core.instrument.Counter;
import io.micrometer.core.instrument.simple.SimpleMeterRegistry;
import io.muster.DataDirectory;
import io.muster.Muster;
import io.muster.agent.Ownership;
import io.muster.agent.Workload;
import io.muster.error.ErrorCode;
import io.muster.error.MusterException;
import io.muster.logging.RecentLog;
import io.muster.node.LocalCluster;
import io.muster.rpc.v1.ResourceInfo;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

/** {@code ensureResource} in a cluster that has too few brokers: one at first, and never more than two. */
@Timeout(120)
@Tag("gate")
class EnsureResourceTest {
    private static final Duration SOON = Duration.ofSeconds(30);
    private static final SimpleMeterRegistry METERS = new SimpleMeterRegistry();

    private static LocalCluster cluster;
    private static Muster voter;

    @BeforeAll
    static void start(@TempDir Path dir) throws InterruptedException, IOException {
        cluster = new LocalCluster(dir, 1, 1);
        voter = Muster.builder(cluster.config(1))
                .meterRegistry(METERS)
                .data(DataDirectory.forced(Files.createDirectory(dir.resolve("store")))
                        .storedExactly(List.of()))
                .handlesAll()
                .join(new Workload() {
                    @Override
                    public void lead(Ownership ownership) {}

                    @Override
                    public void release(Ownership ownership, Duration timeLeft) {}
                });
        assertThat(voter.awaitUnfenced(SOON)).isTrue();
    }

    @AfterAll
    static void stop() {
        cluster.close();
        voter.kill();
    }

    @Test
    void callersWaitForAJoiningBrokerAndGetTheSameResource() {
        try (MusterAdmin admin = connect(SOON)) {
            double before = refusals();
            CompletableFuture<ResourceInfo> one =
                    admin.ensureResource("orders", ResourceSpec.of(4, 2)).toCompletableFuture();
            CompletableFuture<ResourceInfo> other =
                    admin.ensureResource("orders", ResourceSpec.of(4, 2)).toCompletableFuture();
            await().atMost(SOON).until(() -> refusals() >= before + 2);

            cluster.start(2);

            assertThat(one.join().getReplicas()).isEqualTo(2);
            assertThat(other.join().getResourceId()).isEqualTo(one.join().getResourceId());
            await().atMost(SOON).until(() -> cluster.image(2).resource("orders").isPresent());
        }
    }

    @Test
    void aTimeoutIsARefusalThatNamesTheMissingBrokers() {
        try (MusterAdmin admin = connect(Duration.ofSeconds(3))) {
            assertThatThrownBy(() -> Answers.await(admin.ensureResource("wide", ResourceSpec.of(1, 3))))
                    .hasMessageContainingAll(
                            "Too few brokers were available within 3", "requires 3 replicas", "start more brokers")
                    .isInstanceOfSatisfying(
                            MusterException.class, e -> assertThat(e.code()).isEqualTo(ErrorCode.FAILED_PRECONDITION));
        }
    }

    @Test
    void aRequestThatMoreBrokersCannotSatisfyDoesNotWait() {
        assertRefusedWithoutWaiting(ResourceSpec.of(0, 3), ErrorCode.INVALID_ARGUMENT, "0 partitions");
        assertRefusedWithoutWaiting(
                ResourceSpec.of(1_000_000, 7), ErrorCode.FAILED_PRECONDITION, "the limit of a cluster");
    }

    @Test
    void aChangedSpecIsReportedAndAppliedOnlyOnRequest() {
        ResourceSpec plain = ResourceSpec.of(2, 1).durable();
        ResourceSpec tuned = plain.weighing(200)
                .property("topic", "secret")
                .minReady(1)
                .withUncleanElection()
                .withoutProofOfDeath()
                .releaseTimeout(Duration.ofSeconds(7))
                .replacementDelay(Duration.ofHours(1));
        try (MusterAdmin admin = connect(SOON)) {
            ResourceInfo created = Answers.await(admin.applyResource("tuned", plain));
            Answers.await(admin.ensureResource("tuned", plain));
            assertThat(RecentLog.text()).doesNotContain("tuned differs");

            assertThat(Answers.await(admin.ensureResource("tuned", tuned)).getWeight())
                    .isEqualTo(100);
            assertThat(RecentLog.text().lines().filter(line -> line.contains("tuned differs")))
                    .singleElement()
                    .asString()
                    .contains("WARN", "weight 100, not 200", "no property topic", "applyResource")
                    .doesNotContain("secret");

            ResourceInfo applied = Answers.await(admin.applyResource("tuned", tuned));
            assertThat(applied.getFailures()).isEqualTo(tuned.failures());
            assertThat(applied.getPropertiesMap()).isEqualTo(tuned.properties());
            assertThat(new ResourceChange(applied, tuned).requests()).isEmpty();

            assertThat(Answers.await(admin.applyResource("tuned", plain))).isEqualTo(created);
        }
    }

    @Test
    void aServedResourceGrowsOnlyWithConsent() {
        try (MusterAdmin admin = connect(SOON)) {
            Answers.await(admin.applyResource("cache", ResourceSpec.of(2, 1)));
            ResourceSpec larger = ResourceSpec.of(5, 1).weighing(200);
            assertThatThrownBy(() -> Answers.await(admin.applyResource("cache", larger)))
                    .hasMessageContaining("muster resources grow cache");
            assertThat(Answers.await(admin.describeResource("cache"))
                            .getResource()
                            .getWeight())
                    .isEqualTo(100);
            assertThat(Answers.await(admin.applyResource("cache", larger, true)).getPartitions())
                    .isEqualTo(5);
            assertThat(Answers.await(admin.growResource("cache", 6, true))
                            .getResource()
                            .getPartitions())
                    .isEqualTo(6);

            Answers.await(admin.applyResource("store", ResourceSpec.of(2, 1).durable()));
            assertThatThrownBy(() -> Answers.await(
                            admin.applyResource("store", ResourceSpec.of(5, 1).durable())))
                    .hasMessageContaining("acceptsRemap");
            assertThatThrownBy(() -> Answers.await(admin.growResource("store", 5)))
                    .hasMessageContaining("acceptsRemap");
        }
    }

    @Test
    void aSpecThatCannotBeAppliedChangesNothing() {
        try (MusterAdmin admin = connect(SOON)) {
            Answers.await(admin.applyResource("fixed", ResourceSpec.of(2, 1)));
            assertThatThrownBy(() -> Answers.await(admin.applyResource(
                            "fixed", ResourceSpec.of(1, 1).tokenFenced().weighing(200))))
                    .hasMessageContainingAll("partitions 2, not 1", "ownership LEASED", "cannot be changed");
            assertThat(Answers.await(admin.ensureResource("fixed", ResourceSpec.of(2, 1)))
                            .getWeight())
                    .isEqualTo(100);
        }
    }

    private static void assertRefusedWithoutWaiting(ResourceSpec spec, ErrorCode code, String why) {
        try (MusterAdmin admin = connect(Duration.ofDays(1))) {
            assertThat(admin.ensureResource("impossible", spec))
                    .failsWithin(SOON)
                    .withThrowableThat()
                    .havingCause()
                    .withMessageContaining(why)
                    .isInstanceOfSatisfying(
                            MusterException.class, e -> assertThat(e.code()).isEqualTo(code));
        }
    }

    private static MusterAdmin connect(Duration timeout) {
        return MusterAdmin.connect("127.0.0.1:" + cluster.rpcPort(1), timeout);
    }

    private static double refusals() {
        return METERS.find("muster.commands.failed").counters().stream()
                .mapToDouble(Counter::count)
                .sum();
    }
}
