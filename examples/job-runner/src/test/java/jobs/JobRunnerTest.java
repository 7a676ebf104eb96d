package jobs;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.muster.testkit.FakeOwnership;
import io.muster.testkit.Rehearsal;
import java.nio.file.Files;
import java.nio.file.Path;
import java.sql.DriverManager;
import java.sql.SQLException;
import java.time.Duration;
import java.util.UUID;
import org.h2.tools.RunScript;
import org.junit.jupiter.api.Test;

/** Runs the {@link JobRunner} in simulated clusters whose nodes crash, pause and lose their network, on virtual time. */
class JobRunnerTest {
    @Test
    void noFormerOwnerPays() {
        Rehearsal.of(
                        JobRunnerTest::newDatabase,
                        (broker, store) -> new JobRunner(store, broker.scheduler(), Duration.ofMillis(500)))
                .brokers(5)
                .partitions(6)
                .replicas(2)
                .seeds(1, 3)
                .duration(Duration.ofMinutes(3))
                .checkWhenWhole((cluster, store) -> assertEquals(0, wrong(store)))
                .run();
    }

    @Test
    void onlyAValidOwnerReportsRestartedEpochs() throws SQLException {
        JobStore store = newDatabase();
        store.claim(FakeOwnership.of("jobs", 0, 40));
        FakeOwnership lower = FakeOwnership.of("jobs", 0, 7);

        SQLException valid = assertThrows(SQLException.class, () -> store.claim(lower));
        assertTrue(valid.getMessage().contains("Epochs restart"));

        lower.end();
        SQLException stale = assertThrows(SQLException.class, () -> store.claim(lower));
        assertEquals("Partition 0 has a later owner than epoch 7", stale.getMessage());
        assertTrue(store.payNext(0, 40));
    }

    /** What the nodes of one simulated cluster share. */
    private static JobStore newDatabase() {
        String url = "jdbc:h2:mem:" + UUID.randomUUID() + ";DB_CLOSE_DELAY=-1";
        try (var connection = DriverManager.getConnection(url);
                var schema = Files.newBufferedReader(Path.of("schema.sql"))) {
            RunScript.execute(connection, schema);
            // more jobs, so that they last for the whole run
            connection
                    .createStatement()
                    .execute("INSERT INTO job SELECT x, MOD(x, 6), FALSE FROM SYSTEM_RANGE(301, 3000)");
        } catch (Exception e) {
            throw new IllegalStateException(e);
        }
        return new JobStore(url);
    }

    private static int wrong(JobStore store) {
        try {
            return store.wrong();
        } catch (Exception e) {
            throw new IllegalStateException(e);
        }
    }
}
