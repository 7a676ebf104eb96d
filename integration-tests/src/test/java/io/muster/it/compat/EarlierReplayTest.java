package io.muster.it.compat;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import com.google.protobuf.ByteString;
import io.muster.it.EarlierVersion;
import io.muster.log.v1.Batch;
import io.muster.log.v1.FailurePolicy;
import io.muster.log.v1.OwnershipMode;
import io.muster.log.v1.StateKind;
import io.muster.metadata.image.Applied;
import io.muster.metadata.image.MetadataImage;
import io.muster.metadata.record.DownConverter;
import io.muster.metadata.snapshot.SnapshotStream;
import io.muster.rpc.v1.Batches;
import io.muster.rpc.v1.SnapshotPiece;
import io.muster.rpc.v1.WatchReply;
import io.muster.testkit.sim.node.PlantedBugs;
import io.muster.testkit.sim.rounds.SimSetup;
import io.muster.testkit.sim.run.Simulation;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.function.UnaryOperator;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** The code of the last release replays the converted logs of simulated clusters, and has the right routes at every offset. */
@Tag("upgrade-1")
class EarlierReplayTest {
    private static final int SEEDS = Integer.getInteger("muster.replay.seeds", 8);
    private static final int MINUTES = 4;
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
    void theLastReleaseReplaysSimulatedLogs() throws Exception {
        Reader reader = new Reader(
                LoadedRelease.last(dir),
                LoadedRelease.current(dir),
                DownConverter.to(EarlierVersion.last().formatLevel()));
        for (int seed = 1; seed <= SEEDS; seed++) {
            List<Applied> log = new ArrayList<>();
            Simulation simulation = new Simulation(seed, PlantedBugs.NONE, seed % 2 == 0 ? REPLICATED : null, null);
            simulation.observe(log::add);
            simulation.run(MINUTES);
            System.out.println("Replaying seed " + seed + ": " + log.size() + " batches");
            reader.replay(log, reader.converter()::convert);
            assertThatDroppedRecordsAreFound(reader, log);
        }
    }

    private static void assertThatDroppedRecordsAreFound(Reader reader, List<Applied> log) {
        assertThatThrownBy(() -> reader.replay(
                        log,
                        batch -> batch.getBaseOffset() == 0
                                ? reader.converter().convert(batch)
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
            assertThat(release.call("describeImage", image))
                    .as("routes at offset %d and level %d", expected.nextOffset(), converter.level())
                    .isEqualTo(current.call("describeImage", expected));
        }
    }
}
