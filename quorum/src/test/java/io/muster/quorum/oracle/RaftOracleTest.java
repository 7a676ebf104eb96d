package io.muster.quorum.oracle;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.fail;

import io.muster.quorum.oracle.RaftOracle.Failure;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;

/** Real voters keep Raft's guarantees under faults and delayed threads (docs/testing.md). */
class RaftOracleTest {
    private static final long SEED = Long.getLong("muster.oracle.seed", 100);
    private static final Duration LENGTH = Duration.ofSeconds(Long.getLong("muster.oracle.seconds", 300));

    /** The search for a planted bug ends when it is found, usually within seconds. */
    private static final Duration SEARCH_LIMIT = Duration.ofMinutes(8);

    @TempDir
    Path dir;

    @Test
    @Tag("gate")
    void aMinuteBreaksNoRule() throws Exception {
        verify(0, Duration.ofMinutes(1));
    }

    @Test
    @Tag("quorum-6")
    void aLongRunBreaksNoRule() throws Exception {
        verify(SEED, LENGTH);
    }

    @ParameterizedTest
    @EnumSource
    @Tag("quorum-6")
    void findsAPlantedBug(PlantedBug bug) throws Exception {
        try (var oracle = new RaftOracle(dir, List.of(bug.rewrite()))) {
            Failure failure = oracle.run(SEED, SEARCH_LIMIT).orElseGet(() -> fail("The oracle did not find " + bug));

            System.out.println(bug + " was found: " + failure.violation());
            assertThat(failure.violation().rule()).as("%s", failure.report()).isIn(bug.breaks());
        }
    }

    private void verify(long seed, Duration length) throws Exception {
        try (var oracle = new RaftOracle(dir, List.of())) {
            oracle.run(seed, length).ifPresent(failure -> fail(failure.report()));
        }
    }
}
