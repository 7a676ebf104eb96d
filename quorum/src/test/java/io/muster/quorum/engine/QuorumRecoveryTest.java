package io.muster.quorum.engine;

import static io.muster.quorum.engine.QuorumHarness.PATIENT;
import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import io.muster.metadata.image.Generation;
import io.muster.metadata.log.VoterSeat;
import io.muster.metadata.storage.StorageDirectory;
import io.muster.quorum.engine.QuorumHarness.Node;
import io.muster.quorum.recovery.NewQuorum;
import io.muster.quorum.recovery.SurvivingLog;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.TimeUnit;
import java.util.function.UnaryOperator;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** The majority of a quorum is lost, and one disk goes on. */
@Tag("gate")
class QuorumRecoveryTest {
    private static final long GENERATION = 7;

    @TempDir
    Path dir;

    private static SurvivingLog recover(QuorumHarness quorum, int id) {
        return recover(quorum, id, GENERATION);
    }

    private static SurvivingLog recover(QuorumHarness quorum, int id, long generation) {
        try (StorageDirectory storage = StorageDirectory.open(quorum.directory(id), id)) {
            SurvivingLog survivor = SurvivingLog.read(storage);
            NewQuorum.begin(
                    storage,
                    quorum.settings(id).voter(id).endpoint().toString(),
                    survivor.image(),
                    survivor.reached(),
                    generation);
            return survivor;
        }
    }

    private static void enter(QuorumHarness quorum, int id) {
        try (StorageDirectory storage = StorageDirectory.open(quorum.directory(id), id)) {
            storage.noteGeneration(GENERATION);
            storage.enterNewestGeneration();
        }
    }

    @Test
    void oneDiskGoesOnAndTakesVotersAndTheOldQuorumCannotReachIt() throws Exception {
        try (QuorumHarness quorum =
                new QuorumHarness(dir, 3, settings -> PATIENT.apply(settings).withSnapshots(40, 10))) {
            QuorumHarness.appendMany(quorum.startAndElect(), 100);
            quorum.awaitOffset(100);
            byte[] before = QuorumHarness.bytes(quorum.node(3).log.image());
            long term = quorum.awaitLeader().log.leadership().epoch();
            List.of(1, 2, 3).forEach(quorum::stop);

            SurvivingLog survivor = recover(quorum, 3);
            assertThat(QuorumHarness.bytes(survivor.image())).isEqualTo(before);
            assertThat(survivor.damage()).isEmpty();
            assertThat(survivor.voters()).extracting(VoterSeat::nodeId).containsExactly(1, 2, 3);

            quorum.start(3);
            Node leader = quorum.awaitLeader();
            assertThat(leader.log.leadership().epoch()).isGreaterThan(term + 900);
            assertThat(leader.log.image().nextOffset()).isEqualTo(Generation.firstOffset(GENERATION));
            assertThat(leader.log.voters()).hasSize(1);
            QuorumHarness.appendMany(leader, 50);

            // a voter of the old quorum comes back with a blank log of the new one, and is added
            enter(quorum, 2);
            assertThat(quorum.start(2).log.voters())
                    .as("the voters in its old config count no longer")
                    .isEmpty();
            quorum.stop(2);
            Node added = quorum.startNewcomer(2);
            List<VoterSeat> seats = new ArrayList<>(leader.log.seats());
            seats.add(quorum.seat(2));
            leader.log
                    .changeVoters(leader.log.seats(), seats)
                    .toCompletableFuture()
                    .get(30, TimeUnit.SECONDS);
            await().until(added.log::isMember);
            QuorumHarness.appendMany(leader, 50);
            quorum.awaitOffset(Generation.firstOffset(GENERATION) + 100);

            // another one comes back with its old disk: it understands nobody, and nobody understands it
            long newTerm = leader.log.leadership().epoch();
            Node old = quorum.start(1);
            quorum.awaitFailedCampaigns(old);
            assertThat(old.log.image().nextOffset()).isLessThanOrEqualTo(100);
            assertThat(quorum.awaitLeader().log.leadership().epoch()).isEqualTo(newTerm);

            quorum.stop(1);
            List.of(2, 3).forEach(quorum::stop);
            quorum.start(3);
            quorum.startNewcomer(2);
            QuorumHarness.appendMany(quorum.awaitLeader(), 10);
            quorum.awaitOffset(Generation.firstOffset(GENERATION) + 110);
        }
    }

    @Test
    void anInterruptedRecoveryChangesNothingAndCanBeRepeated() throws Exception {
        try (QuorumHarness quorum = new QuorumHarness(dir, 1, UnaryOperator.identity())) {
            quorum.start(1);
            QuorumHarness.appendMany(quorum.awaitLeader(), 20);
            quorum.stop(1);
            try (StorageDirectory storage = StorageDirectory.open(quorum.directory(1), 1)) {
                storage.prepareGeneration(GENERATION); // and then the process is killed
            }
            quorum.start(1);
            assertThat(quorum.awaitLeader().log.image().nextOffset()).isEqualTo(20);
            quorum.stop(1);

            recover(quorum, 1);
            quorum.start(1);
            QuorumHarness.appendMany(quorum.awaitLeader(), 1);
            assertThat(quorum.node(1).log.image().nextOffset()).isEqualTo(Generation.firstOffset(GENERATION) + 1);
        }
    }

    /** The recovered disk fails too, before it has another voter: the old logs must still be found. */
    @Test
    void aVoterThatHeardOfTheRecoveredQuorumCanStillGoOnWithItsOldLog() throws Exception {
        try (QuorumHarness quorum = new QuorumHarness(dir, 1, UnaryOperator.identity())) {
            quorum.start(1);
            QuorumHarness.appendMany(quorum.awaitLeader(), 20);
            quorum.stop(1);
            enter(quorum, 1);

            SurvivingLog survivor = recover(quorum, 1, GENERATION + 1);
            assertThat(survivor.generation()).isEqualTo(Generation.FIRST);
            assertThat(survivor.image().nextOffset()).isEqualTo(20);
            quorum.start(1);
            QuorumHarness.appendMany(quorum.awaitLeader(), 1);
            assertThat(quorum.node(1).log.image().nextOffset()).isEqualTo(Generation.firstOffset(GENERATION + 1) + 1);
        }
    }
}
