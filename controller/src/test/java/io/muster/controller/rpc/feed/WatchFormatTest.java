package io.muster.controller.rpc.feed;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.muster.controller.decide.checkpoint.SaveCheckpoints;
import io.muster.controller.decide.resource.CreateResource;
import io.muster.controller.rpc.LocalVoter;
import io.muster.log.v1.Batch;
import io.muster.log.v1.CauseKind;
import io.muster.metadata.image.MetadataImage;
import io.muster.metadata.image.resource.Resource;
import io.muster.metadata.record.LogCodec;
import io.muster.metadata.snapshot.SnapshotStream;
import io.muster.rpc.v1.CheckpointSave;
import io.muster.rpc.v1.CreateResourceRequest;
import io.muster.rpc.v1.FeedServiceGrpc;
import io.muster.rpc.v1.WatchReply;
import io.muster.rpc.v1.WatchRequest;
import java.io.IOException;
import java.util.Iterator;
import java.util.List;
import java.util.concurrent.TimeUnit;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;

class WatchFormatTest {
    private static final long EVERY_BATCH = 1_000_000;
    private static final long NO_BATCH = 1;

    @Test
    void concurrentWatchersGetSnapshotsOfTheirOwnLevels() throws IOException {
        try (LocalVoter voter = start(NO_BATCH)) {
            List<Iterator<WatchReply>> watches = Stream.of(
                            named("the previous release").setMaxFormatLevel(LogCodec.OLDEST_RUNNING_LEVEL),
                            named("a later release").setMaxFormatLevel(LogCodec.NEWEST_LEVEL + 1))
                    .map(request -> watch(voter, request))
                    .toList();

            assertThat(watches.stream().map(watch -> snapshot(watch).formatLevel()))
                    .containsExactly(LogCodec.OLDEST_RUNNING_LEVEL, LogCodec.NEWEST_LEVEL);
        }
    }

    @Test
    void aBackupStartsWithACurrentUnconvertedSnapshot() throws IOException {
        try (LocalVoter voter = start(EVERY_BATCH)) {
            MetadataImage image =
                    snapshot(watch(voter, named("backup").setBackup(true).setMaxFormatLevel(2)));

            assertThat(image.formatLevel()).isEqualTo(LogCodec.NEWEST_LEVEL);
            assertThat(image.resource("orders")).isPresent();
        }
    }

    @Test
    void onlyABackupGetsCheckpointsInItsSnapshot() throws IOException {
        try (LocalVoter voter = withCheckpoint(start(NO_BATCH))) {
            Iterator<WatchReply> routes = watch(voter, named("routes").setMaxFormatLevel(LogCodec.NEWEST_LEVEL));
            Iterator<WatchReply> backup = watch(voter, named("backup").setBackup(true));

            assertThat(snapshot(routes).checkpoints().count()).isZero();
            assertThat(snapshot(backup).checkpoints().count()).isOne();
        }
    }

    @Test
    void savedCheckpointsReachAWatcherAsAnEmptyBatch() throws IOException {
        try (LocalVoter voter = withCheckpoint(start(EVERY_BATCH))) {
            assertThat(watch(voter, named("routes").setMaxFormatLevel(LogCodec.NEWEST_LEVEL))
                            .next()
                            .getBatches()
                            .getBatchesList())
                    .filteredOn(batch -> batch.getCause().getKind() == CauseKind.CHECKPOINT)
                    .extracting(Batch::getRecordsCount)
                    .containsExactly(0);
        }
    }

    private static LocalVoter withCheckpoint(LocalVoter voter) {
        voter.on(() -> {
            MetadataImage image = voter.rig.log.image();
            Resource orders = image.resource("orders").orElseThrow();
            CheckpointSave save = CheckpointSave.newBuilder()
                    .setSequence(1)
                    .setResourceId(orders.id())
                    .setLeaderEpoch(image.partitionAt(orders.slotOf(0)).leaderEpoch())
                    .build();
            return voter.rig.ask(new SaveCheckpoints(List.of(
                    new SaveCheckpoints.Report(1, voter.rig.brokerState(1).epoch(), List.of(save)))));
        });
        return voter;
    }

    @Test
    void aLevelBelowTheOldestIsRejected() throws IOException {
        try (LocalVoter voter = start(EVERY_BATCH)) {
            for (int level : List.of(-1, 0, LogCodec.OLDEST_RUNNING_LEVEL - 1)) {
                assertThatThrownBy(watch(voter, named("test").setMaxFormatLevel(level))::next)
                        .hasMessageContainingAll("INVALID_ARGUMENT", "max_format_level is " + level);
            }
        }
    }

    private static LocalVoter start(long ringBytes) throws IOException {
        LocalVoter voter = new LocalVoter(ringBytes);
        voter.on(() -> voter.rig.lead());
        voter.on(() -> voter.rig.join(1));
        voter.on(() -> voter.rig.ask(new CreateResource(CreateResourceRequest.newBuilder()
                .setName("orders")
                .setPartitions(1)
                .setReplicas(1)
                .build())));
        return voter;
    }

    private static WatchRequest.Builder named(String name) {
        return WatchRequest.newBuilder().setWatcher(name);
    }

    private static Iterator<WatchReply> watch(LocalVoter voter, WatchRequest.Builder request) {
        return FeedServiceGrpc.newBlockingStub(voter.channel)
                .withDeadlineAfter(30, TimeUnit.SECONDS)
                .watch(request.build());
    }

    private static MetadataImage snapshot(Iterator<WatchReply> watch) {
        SnapshotStream.Reader reader = new SnapshotStream.Reader("The first reply");
        reader.add(watch.next().getSnapshot().getData());
        return reader.finish();
    }
}
