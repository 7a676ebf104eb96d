package io.muster.quorum.engine;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import io.muster.quorum.engine.QuorumHarness.Node;
import java.lang.management.ManagementFactory;
import java.lang.reflect.Field;
import java.nio.file.Path;
import java.util.Objects;
import java.util.concurrent.atomic.AtomicReference;
import org.apache.ratis.util.LifeCycle;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

@Tag("quorum-7")
class DivisionLifecycleTest {
    @TempDir
    Path dir;

    @Test
    void aDivisionThatClosesSilentlyFailsTheVoter() throws Exception {
        try (var quorum = new QuorumHarness(dir, 1, settings -> settings)) {
            Node voter = quorum.startAndElect();

            // Only the first step of closing, because a later one notifies the state machine.
            @SuppressWarnings("unchecked")
            var state = (AtomicReference<LifeCycle.State>) field(field(voter.log.division(), "lifeCycle"), "current");
            state.set(LifeCycle.State.CLOSING);
            try {
                await().untilAsserted(() -> assertThat(voter.listener.failures)
                        .anyMatch(failure -> failure.contains("stopped this voter's Raft division")));
            } finally {
                state.set(LifeCycle.State.RUNNING);
            }
        }
    }

    @Test
    void aVoterRegistersNoMBean() throws Exception {
        try (var quorum = new QuorumHarness(dir, 1, settings -> settings)) {
            var unused = quorum.startAndElect();
            assertThat(ManagementFactory.getPlatformMBeanServer().getDomains()).doesNotContain("Ratis");
        }
    }

    private static Object field(Object owner, String name) throws ReflectiveOperationException {
        Field field = owner.getClass().getDeclaredField(name);
        field.setAccessible(true);
        return Objects.requireNonNull(field.get(owner));
    }

    @Test
    void aVoterStartsAlthoughItsConfigurationOmitsIt() throws Exception {
        try (var quorum = new QuorumHarness(dir, 2, QuorumHarness.PATIENT)) {
            // A leader stores its own removal.
            int removed = quorum.startAndElect().storage.identity().nodeId();
            VoterChangeTest.remove(quorum, removed);
            quorum.stop(removed);

            assertThat(quorum.start(removed).log.isMember()).isFalse();
        }
    }
}
