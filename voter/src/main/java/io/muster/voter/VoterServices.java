package io.muster.voter;

import io.grpc.BindableService;
import io.muster.client.transport.Channels;
import io.muster.controller.rpc.MalformedRequests;
import io.muster.controller.rpc.admin.AdminService;
import io.muster.controller.rpc.admin.ClusterSampler;
import io.muster.controller.rpc.admin.StatusService;
import io.muster.controller.rpc.admin.StatusSummary;
import io.muster.controller.rpc.feed.FeedRing;
import io.muster.controller.rpc.feed.FeedService;
import io.muster.controller.rpc.session.LeaseService;
import io.muster.controller.rpc.session.SessionService;
import io.muster.controller.runtime.ControllerRuntime;
import io.muster.metadata.log.LogHistory;
import io.muster.node.voter.VoterPlace;
import io.muster.quorum.engine.RatisMetadataLog;
import io.muster.rpc.v1.TimelineSample;
import io.muster.voter.peers.AskedVoters;
import io.muster.voter.peers.GenerationWatch;
import java.util.List;

/**
 * The gRPC services of a voter and its controller, and the log listeners that keep them current. What they hold derives from the log, so a
 * restart rebuilds it. They run on every voter, whether it leads or not. Thread-safe.
 */
final class VoterServices implements AutoCloseable {
    private final ControllerRuntime controller;
    private final GenerationWatch generations;
    private final FeedRing ring;
    private final FeedService feed;
    private final LeaseService leases;
    private final StatusSummary summary;
    private final AdminService admin;
    private final StatusService status;
    private final ClusterSampler sampler = new ClusterSampler(System.currentTimeMillis());

    /** @param cacheBytesMax limits the batches that the feed keeps */
    VoterServices(
            VoterPlace place,
            RatisMetadataLog log,
            LogView view,
            ControllerRuntime controller,
            AskedVoters others,
            GenerationWatch generations,
            long cacheBytesMax) {
        String clusterId = place.storage().identity().clusterId();
        Channels channels = place.channels();
        this.controller = controller;
        this.generations = generations;
        this.ring = new FeedRing(log, Math.min(FeedRing.DEFAULT_MAX_BYTES, cacheBytesMax));
        this.feed = new FeedService(ring, clusterId, System::nanoTime);
        this.summary = new StatusSummary(controller, System::nanoTime);
        this.admin = new AdminService(
                controller,
                System::nanoTime,
                others,
                summary,
                subject -> channels.identity()
                        .filter(own -> own.isSharedSerial(subject))
                        .isPresent());
        this.status = new StatusService(summary, admin);
        this.leases = new LeaseService(
                controller.promises(), clusterId, place.config().nodeId(), view::allVoters, System::nanoTime);
    }

    List<BindableService> all() {
        return List.of(
                feed,
                leases,
                new SessionService(controller, System::nanoTime, generations::onRegister),
                status,
                MalformedRequests.refusedBefore(admin));
    }

    LogHistory history() {
        return ring.history();
    }

    LeaseService leases() {
        return leases;
    }

    /** The services and the controller, in the order in which they must hear the log. */
    LogListeners newListeners() {
        return new LogListeners(ring, summary, controller, sampler, new ChangeLog(controller::isActive));
    }

    TimelineSample sample(boolean knowsLeader) {
        return sampler.take(controller, knowsLeader);
    }

    @Override
    public void close() {
        feed.close();
    }
}
