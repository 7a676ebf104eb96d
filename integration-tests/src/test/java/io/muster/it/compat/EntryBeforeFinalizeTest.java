package io.muster.it.compat;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.awaitility.Awaitility.await;

import io.muster.Candidacy;
import io.muster.Muster;
import io.muster.error.ErrorCode;
import io.muster.error.MusterException;
import java.nio.file.Path;
import java.util.List;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Elections in a cluster that was upgraded from 0.5.0. */
@Tag("gate")
class EntryBeforeFinalizeTest {
    @Test
    void anEntryNamesTheLevelThatItNeedsAndTakesEffectAfterFinalize(@TempDir Path dir) throws Exception {
        Fixture.ofRelease("13cd04c8", 8).unpack(dir);
        try (Nodes nodes = new Nodes(dir);
                DataBrokers brokers = new DataBrokers(nodes, dir)) {
            Muster voter = nodes.start(nodes.configure(1, "controller,broker", "broker.proof.of.death.enabled=false"));
            brokers.start(2);
            Muster brokerOnly = brokers.start(3);
            List<Candidacy> entries = List.of(voter.enter("of-voter"), brokerOnly.enter("of-broker"));

            for (Candidacy entry : entries) {
                assertThatThrownBy(() -> entry.awaitOwnership(Nodes.TIMEOUT))
                        .isInstanceOfSatisfying(
                                MusterException.class,
                                e -> assertThat(e.code()).isEqualTo(ErrorCode.FAILED_PRECONDITION))
                        .hasMessageContainingAll(
                                "cannot enter the election " + entry.name(),
                                "needs format level 9",
                                "muster features finalize");
            }
            assertThat(brokerOnly.health().warnings()).anyMatch(warning -> warning.contains("needs format level 9"));

            nodes.ask("features finalize");

            await().atMost(Nodes.TIMEOUT)
                    .until(() ->
                            entries.stream().allMatch(entry -> entry.ownership().isPresent()));
            assertThat(brokerOnly.health().warnings()).noneMatch(warning -> warning.startsWith("election"));
        }
    }
}
