package io.muster.it.compat;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import com.google.protobuf.ByteString;
import io.muster.it.EarlierVersion;
import io.muster.log.v1.Batch;
import io.muster.log.v1.FailurePolicy;
import io.muster.log.v1.OwnershipMode;
import io.muster.log.v1.PartitionChangesRecord;
import io.muster.log.v1.Record;
import io.muster.log.v1.StateKind;
import io.muster.metadata.image.Applied;
import io.muster.metadata.image.MetadataImage;
import io.muster.metadata.record.DownConverter;
import io.muster.metadata.snapshot.SnapshotStream;
import io.muster.rpc.v1.Batches;
import io.muster.rpc.v1.SnapshotPiece;
import io.muster.rpc.v1.WatchReply;
import io.muster.testkit.sim.node.PlantedBugs;
import io.muster.testkit.sim.run.SimSetup;
import io.muster.testkit.sim.run.Simulation;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.function.UnaryOperator;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** The code of each release replays the converted logs of simulated clusters, and has the right routes at every offset. */
@Tag("old-clients")
class EarlierReplayTest {
    private static final int SEEDS = Integer.getInteger("muster.replay.seeds", 8);
    private static final int MINUTES = 4;
    private static final int ELIGIBLE_COLUMN = 1 << PartitionChangesRecord.ELIGIBLE_MASKS_FIELD_NUMBER;
    private static final int SNAPSHOT_EVERY = 100;

    /** For every second seed. The simulator's own workload creates all other kinds of resource. */
    private static final SimSetup REPLICATED = new SimSetup(
            EmptyLogs::new,
            4,
            List.of(new SimSetup.Work(
                    "log",
                    12,
                    3,
                    StateKind.STATE_DURABLE,
                    OwnershipMode.LEASED,
                    FailurePolicy.newBuilder()
                            .setReplicated(true)
                            .setMinReady(3)
                            .build())),
            true);

    @TempDir
    Path dir;

    @Test
    void eachReleaseReplaysSimulatedLogs() throws Exception {
        LoadedRelease current = LoadedRelease.current(dir);
        List<Reader> readers = new ArrayList<>();
        for (EarlierVersion version : EarlierVersion.values()) {
            readers.add(new Reader(LoadedRelease.of(version, dir), current, DownConverter.to(version.formatLevel())));
        }
        List<Applied> withEligibleReplicas = List.of();
        for (int seed = 1; seed <= SEEDS; seed++) {
            List<Applied> log = new ArrayList<>();
            Simulation simulation = new Simulation(seed, PlantedBugs.NONE, seed % 2 == 0 ? REPLICATED : null, null);
            simulation.observe(log::add);
            simulation.run(MINUTES);
            System.out.println("Replaying seed " + seed + ": " + log.size() + " batches");
            readers.forEach(reader -> reader.replay(log, reader.converter()::convert));
            if (log.stream()
                    .flatMap(applied -> applied.batch().getRecordsList().stream())
                    .map(Record::getPartitionChanges)
                    .anyMatch(rows -> rows.getEligibleMasksCount() > 0)) {
                withEligibleReplicas = log;
            }
        }
        assertThat(withEligibleReplicas).as("a log with eligible replicas").isNotEmpty();
        List<Applied> extended = withConstantColumn(withEligibleReplicas);
        readers.forEach(reader -> reader.replay(extended, reader.converter()::convert));
        assertPlantedBugsAreFound(readers.get(0), extended);
    }

    /** The controller writes constant columns only for larger resources than the simulated one. */
    private static List<Applied> withConstantColumn(List<Applied> log) {
        MetadataImage image = log.get(log.size() - 1).after();
        List<Applied> extended = new ArrayList<>(log);
        extended.add(image.apply(Batch.newBuilder()
                .setBaseOffset(image.nextOffset())
                .setControllerEpoch(image.controllerEpoch())
                .addRecords(Record.newBuilder()
                        .setPartitionChanges(PartitionChangesRecord.newBuilder()
                                .addSlotDeltas(
                                        image.resource("log").orElseThrow().slotOf(0))
                                .addEligibleMasks(0)
                                .setConstantColumns(ELIGIBLE_COLUMN)))
                .build()));
        return extended;
    }

    private static void assertPlantedBugsAreFound(Reader oldest, List<Applied> log) {
        long lastOffset = log.get(log.size() - 1).offset();
        assertThatThrownBy(() -> oldest.replay(
                        log,
                        batch -> batch.getBaseOffset() == lastOffset
                                ? batch
                                : oldest.converter().convert(batch)))
                .hasMessageContaining("cannot be constant");
        assertThatThrownBy(() -> oldest.replay(
                        log,
                        batch -> batch.getBaseOffset() == 0
                                ? oldest.converter().convert(batch)
                                : batch.toBuilder().clearRecords().build()))
                .hasMessageContaining("routes at offset");
    }

    private record Reader(LoadedRelease release, LoadedRelease current, DownConverter converter) {
        void replay(List<Applied> log, UnaryOperator<Batch> conversion) {
            Object follower = release.call("follower");
            long next = 0;
            for (Applied applied : log) {
                // A restore or a recovery continues at another offset.
                if (applied.offset() != next || (next + 1) % SNAPSHOT_EVERY == 0) {
                    follower = release.call("follower");
                    send(follower, snapshot(applied.before()), applied.before());
                }
                Batches.Builder batches = Batches.newBuilder()
                        .addBatches(conversion.apply(applied.batch()))
                        .setLogId(applied.after().logId());
                send(follower, WatchReply.newBuilder().setBatches(batches).build(), applied.after());
                next = applied.after().nextOffset();
            }
        }

        private WatchReply snapshot(MetadataImage image) {
            List<ByteString> pieces = new ArrayList<>();
            SnapshotStream.write(image, converter, pieces::add, 1 << 16);
            return WatchReply.newBuilder()
                    .setSnapshot(SnapshotPiece.newBuilder()
                            .setData(ByteString.copyFrom(pieces))
                            .setLast(true))
                    .build();
        }

        private void send(Object follower, WatchReply reply, MetadataImage expected) {
            Object image = release.call("take", follower, reply.toByteArray());
            assertThat(release.call("describeImage", image, converter.level()))
                    .as("routes at offset %d and level %d", expected.nextOffset(), converter.level())
                    .isEqualTo(current.call("describeImage", expected, converter.level()));
        }
    }
}
