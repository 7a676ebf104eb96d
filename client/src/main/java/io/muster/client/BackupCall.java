package io.muster.client;

import io.muster.client.feed.FeedFollower;
import io.muster.client.feed.FeedListener;
import io.muster.client.locate.ControllerCall;
import io.muster.error.ErrorCode;
import io.muster.error.MusterException;
import io.muster.metadata.image.Applied;
import io.muster.metadata.image.MetadataImage;
import io.muster.metadata.snapshot.SnapshotFile;
import io.muster.rpc.v1.DescribeQuorumRequest;
import io.muster.rpc.v1.FeedServiceGrpc;
import io.muster.rpc.v1.WatchReply;
import io.muster.rpc.v1.WatchRequest;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.function.Consumer;
import java.util.function.Supplier;

/** Saves the state of the cluster as a snapshot file. It reads the controller's feed, as a broker does, so the cluster does not pause. */
final class BackupCall {
    static final WatchRequest WATCH =
            WatchRequest.newBuilder().setWatcher("a backup").setBackup(true).build();

    static final FeedListener NOBODY = new FeedListener() {
        @Override
        public void replaced(MetadataImage image) {}

        @Override
        public void applied(List<Applied> batches) {}
    };

    private final Supplier<ControllerCall> calls;

    private final VoterMemories memories;

    BackupCall(Supplier<ControllerCall> calls, VoterMemories memories) {
        this.memories = memories;
        this.calls = calls;
    }

    /** Returns the next offset of what was saved. */
    long save(Path file, Consumer<String> warnings) {
        if (Files.exists(file)) {
            throw new MusterException(
                    ErrorCode.ALREADY_EXISTS, file + " exists and was left unchanged; choose another name.");
        }
        MetadataImage image;
        try {
            image = ofController();
        } catch (MusterException noController) {
            image = memories.newest(warnings).orElseThrow(() -> noController);
        }
        try {
            SnapshotFile.write(image, file.toAbsolutePath());
        } catch (IOException e) {
            throw new MusterException(
                    ErrorCode.FAILED_PRECONDITION,
                    file + " cannot be written (" + e + "); check that its directory exists and has free space.",
                    e);
        }
        return image.nextOffset();
    }

    private MetadataImage ofController() {
        // With proof that the controller still leads: every change that was acknowledged before is below this offset.
        long acknowledged = calls.get()
                .ask(stub -> stub.describeQuorum(
                        DescribeQuorumRequest.newBuilder().setStrict(true).build()))
                .getMetadataOffset();
        FeedFollower follower = new FeedFollower("", NOBODY);
        follower.begin("the controller");
        calls.get()
                .<WatchReply>streamWhile(
                        (stub, pieces) ->
                                FeedServiceGrpc.newStub(stub.getChannel()).watch(WATCH, pieces),
                        piece -> {
                            follower.take(piece);
                            return follower.image().nextOffset() < acknowledged;
                        });
        return follower.image();
    }
}
