package io.muster.client.follow;

import io.muster.client.feed.FeedClient;
import io.muster.client.locate.ControllerCall;
import io.muster.client.locate.KnownCluster;
import io.muster.error.MusterException;
import io.muster.logging.SafeLogger;
import io.muster.metadata.image.MetadataImage;
import io.muster.rpc.v1.DescribeQuorumReply;
import io.muster.rpc.v1.DescribeQuorumRequest;
import io.muster.task.Surviving;
import io.muster.task.Threads;
import io.muster.text.OneLine;
import java.time.Duration;
import java.util.concurrent.Executors;
import java.util.concurrent.ScheduledExecutorService;
import java.util.concurrent.TimeUnit;

/**
 * Asks the controller once a second for a confirmed offset, and so proves how old the routes are at most. If the followed
 * voter is behind for long, because it is cut off from the others, the feed changes to another one. Thread-safe; has one thread.
 *
 * <p>The check normally appends nothing: the controller answers with the time since a majority confirmed its term. After three heartbeat
 * intervals without such a confirmation, it makes a strict read.
 */
public final class AgeCheck implements AutoCloseable {
    private static final SafeLogger LOG = SafeLogger.of(AgeCheck.class);
    private static final long EVERY_MS = 1_000;
    private static final long CLOSE_MS = 500;
    private static final Duration PATIENCE = Duration.ofSeconds(5);
    private static final Duration BEHIND_MAX = Duration.ofSeconds(2);

    private final KnownCluster cluster;
    private final FeedClient feed;
    private final RouteBoard source;
    private final ProvedAge age = new ProvedAge();
    private String lastCluster = "";
    private final ScheduledExecutorService thread =
            Executors.newSingleThreadScheduledExecutor(Threads.daemons("muster-routes-age"));

    /**
     * @param feed where {@code source} has its routes from
     * @param source the routes whose age is of interest
     */
    public AgeCheck(KnownCluster cluster, FeedClient feed, RouteBoard source) {
        this.cluster = cluster;
        this.feed = feed;
        this.source = source;
    }

    /** Begins to ask; returns at once. */
    public void start() {
        var unused = thread.scheduleWithFixedDelay(
                Surviving.failures("the route staleness check", this::look), 0, EVERY_MS, TimeUnit.MILLISECONDS);
    }

    private void look() {
        long askedNs = System.nanoTime();
        try {
            DescribeQuorumReply quorum = new ControllerCall(cluster, PATIENCE)
                    .ask(admin -> admin.describeQuorum(DescribeQuorumRequest.newBuilder()
                            .setStrict(true)
                            .setAllowRecentConfirmation(true)
                            .build()));
            take(quorum, askedNs);
        } catch (MusterException e) {
            LOG.debug("Cannot confirm that the routes are current: {}", e.getMessage());
        }

        long known = source.routes().offset();
        if (age.behind(System.nanoTime(), known).compareTo(BEHIND_MAX) > 0) {
            feed.reopen("it is stalled at offset " + known + ", behind the controller");
        }
    }

    /** An offset proves something only about routes of the same log. */
    private void take(DescribeQuorumReply quorum, long askedNs) {
        MetadataImage image = source.image();
        if (quorum.getMetadataOffset() == 0) {
            return;
        }
        if (!image.clusterId().isEmpty() && !image.clusterId().equals(quorum.getClusterId())) {
            if (!lastCluster.equals(quorum.getClusterId())) {
                LOG.warn(
                        "The routes are no longer updated: they belong to cluster {}, and the nodes now belong to cluster {}. Connect a new client.",
                        image.clusterId(),
                        OneLine.of(quorum.getClusterId()));
            }
        } else {
            feed.changeLog(quorum.getLogId());
            if (image.isOfOtherLog(quorum.getLogId())) {
                age.discardPending();
            } else {
                age.proved(
                        askedNs,
                        quorum.getMetadataOffset(),
                        TimeUnit.MILLISECONDS.toNanos(quorum.getConfirmationAgeMs()));
            }
        }
        lastCluster = quorum.getClusterId();
    }

    /** How old the routes are at most; {@link ProvedAge#UNKNOWN} while nothing is proved. */
    public Duration age() {
        return age.at(System.nanoTime(), source.routes().offset());
    }

    /** Stops asking. Returns when nothing is asked any more. */
    @Override
    public void close() {
        thread.shutdownNow();
        try {
            thread.awaitTermination(CLOSE_MS, TimeUnit.MILLISECONDS);
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
        }
    }
}
