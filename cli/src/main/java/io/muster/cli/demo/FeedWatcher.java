package io.muster.cli.demo;

import io.grpc.ManagedChannel;
import io.grpc.stub.StreamObserver;
import io.muster.client.feed.FeedFollower;
import io.muster.client.feed.FeedListener;
import io.muster.client.transport.Channels;
import io.muster.log.v1.Batch;
import io.muster.metadata.image.Applied;
import io.muster.metadata.image.MetadataImage;
import io.muster.metadata.record.LogCodec;
import io.muster.net.HostPort;
import io.muster.rpc.v1.FeedServiceGrpc;
import io.muster.rpc.v1.WatchReply;
import io.muster.rpc.v1.WatchRequest;
import java.time.Duration;
import java.util.List;
import java.util.function.Predicate;
import org.jspecify.annotations.Nullable;

/**
 * Follows the feed of one voter, as an agent does, and records when committed batches arrived. Thread-safe.
 */
final class FeedWatcher implements FeedListener, AutoCloseable {
    private static final int MAX_PIECE_BYTES = 64 * 1024 * 1024;

    private final int node;
    private final ManagedChannel channel;
    private final FeedFollower follower = new FeedFollower("", this);
    /** When the current feed message arrived. */
    private long stepNanos;

    private @Nullable Timeline timeline;
    /** A batch with a higher controller epoch than this comes from the next controller. */
    private long epochBefore = Long.MAX_VALUE;

    private @Nullable Long firstCommitNanos;
    private @Nullable String ended;

    FeedWatcher(int node, HostPort listener, Channels channels) {
        this.node = node;
        follower.begin("node " + node);
        this.channel = channels.to(listener.toString())
                .maxInboundMessageSize(MAX_PIECE_BYTES)
                .build();
        WatchRequest request = WatchRequest.newBuilder()
                .setWatcher("demo")
                .setMaxFormatLevel(LogCodec.NEWEST_LEVEL)
                .build();
        FeedServiceGrpc.newStub(channel).watch(request, new StreamObserver<>() {
            @Override
            public void onNext(WatchReply reply) {
                step(reply, System.nanoTime());
            }

            @Override
            public void onError(Throwable t) {
                end(String.valueOf(t.getMessage()));
            }

            @Override
            public void onCompleted() {
                end("the voter closed the stream");
            }
        });
    }

    private synchronized void step(WatchReply reply, long nowNanos) {
        try {
            stepNanos = nowNanos;
            follower.take(reply);
            notifyAll();
        } catch (RuntimeException e) {
            end(String.valueOf(e.getMessage()));
        }
    }

    @Override
    public void replaced(MetadataImage image) {
        if (timeline != null) {
            timeline.onImage(image, stepNanos);
        }
    }

    @Override
    public void applied(List<Applied> batches) {
        for (Applied applied : batches) {
            Batch batch = applied.batch();
            if (firstCommitNanos == null && batch.getControllerEpoch() > epochBefore) {
                firstCommitNanos = stepNanos;
            }
            if (timeline != null) {
                timeline.onBatch(applied.delta(), batch.getCause(), stepNanos);
            }
        }
    }

    private synchronized void end(String why) {
        ended = why;
        notifyAll();
    }

    int node() {
        return node;
    }

    /** Starts a timeline from the newest image. {@code controllerEpoch} is the present controller's epoch. */
    synchronized void watchFor(int victim, long controllerEpoch) {
        epochBefore = controllerEpoch;
        timeline = new Timeline(follower.image(), victim);
    }

    synchronized Timeline timeline() {
        if (timeline == null) {
            throw new IllegalStateException("the watch has not started");
        }
        return timeline;
    }

    /** When the first change that a later controller committed arrived here. */
    synchronized @Nullable Long firstCommitNanos() {
        return firstCommitNanos;
    }

    synchronized MetadataImage image() {
        return follower.image();
    }

    /** Waits until the newest image satisfies {@code condition}; false when time ran out or the feed ended. */
    synchronized boolean await(Predicate<MetadataImage> condition, Duration limit) throws InterruptedException {
        long deadline = System.nanoTime() + limit.toNanos();
        while (!condition.test(follower.image())) {
            long leftMs = (deadline - System.nanoTime()) / 1_000_000;
            if (leftMs <= 0 || ended != null) {
                return false;
            }
            wait(Math.min(leftMs, 100));
        }
        return true;
    }

    /** Why the feed ended; null while it runs. */
    synchronized @Nullable String ended() {
        return ended;
    }

    @Override
    public void close() {
        channel.shutdownNow();
    }
}
