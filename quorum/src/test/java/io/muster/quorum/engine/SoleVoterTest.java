package io.muster.quorum.engine;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import io.muster.quorum.engine.QuorumHarness.Node;
import java.nio.file.Path;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.platform.commons.support.ReflectionSupport;

/** A quorum of one voter, as after a restore. */
@Tag("quorum-7")
class SoleVoterTest {
    @Test
    void leadsAgainAfterAPauseWithoutAnElectionTimeout(@TempDir Path dir) throws Exception {
        try (var quorum = new QuorumHarness(dir, 1, settings -> settings.withElectionTimeoutMs(5_000, 10_000))) {
            Node voter = quorum.startAndElect();
            long epoch = voter.listener.leadingEpoch;
            Object division = voter.log.division();
            try (var timers = new ElectionTimers()) {
                ReflectionSupport.invokeMethod(
                        ReflectionSupport.findMethod(division.getClass(), "stepDownOnJvmPause")
                                .orElseThrow(),
                        division);

                await("the next epoch").atMost(QuorumHarness.PATIENCE).until(() -> voter.listener.leadingEpoch > epoch);
                assertThat(timers.eventsOf(voter)).noneMatch(event -> event.contains("CANDIDATE"));
            }
            QuorumHarness.appendMany(voter, 1);
        }
    }
}
