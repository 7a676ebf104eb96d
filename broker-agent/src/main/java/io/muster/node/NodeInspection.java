package io.muster.node;

import io.grpc.stub.StreamObserver;
import io.muster.client.locate.NodeSurvey;
import io.muster.config.Voter;
import io.muster.logging.RecentLog;
import io.muster.metadata.image.MetadataImage;
import io.muster.node.config.NodeConfig;
import io.muster.node.metrics.NodeMeters;
import io.muster.rpc.v1.DescribeNodeReply;
import io.muster.rpc.v1.DescribeNodeRequest;
import io.muster.rpc.v1.DumpNodeRequest;
import io.muster.rpc.v1.InspectNodeRequest;
import io.muster.rpc.v1.InspectionServiceGrpc;
import io.muster.rpc.v1.NodeDump;
import io.muster.rpc.v1.NodeStatus;
import java.io.File;
import java.util.function.Supplier;
import java.util.stream.Collectors;

/** Tells operators how this node is. Thread-safe. */
final class NodeInspection extends InspectionServiceGrpc.InspectionServiceImplBase {
    /** Of each text of a dump, so that all of them fit into one message. */
    private static final int TEXT_CHARS_MAX = 1 << 20;

    private final NodeConfig config;
    private final NodeDescription description;
    private final NodeHealth health;
    private final NodeMeters meters;
    private final NodeTimeline timeline;
    private final NodeSecurity security;
    private final Supplier<MetadataImage> image;

    NodeInspection(
            NodeConfig config,
            NodeDescription description,
            NodeHealth health,
            NodeMeters meters,
            NodeTimeline timeline,
            NodeSecurity security,
            Supplier<MetadataImage> image) {
        this.config = config;
        this.description = description;
        this.health = health;
        this.meters = meters;
        this.timeline = timeline;
        this.security = security;
        this.image = image;
    }

    @Override
    public void inspectNode(InspectNodeRequest request, StreamObserver<NodeStatus> reply) {
        File disk = config.logDir().toFile();
        DescribeNodeReply node = description.describe(DescribeNodeRequest.getDefaultInstance());
        NodeStatus.Builder status = NodeSurvey.statusOf(node)
                .setFoundsAlone(Voter.foundsAlone(config.settings()))
                .setDiskFreeBytes(disk.getUsableSpace())
                .setDiskTotalBytes(disk.getTotalSpace())
                .setCommitMaxMs(meters.recentMaxMs("muster.commit"))
                .setRenewalMaxMs(meters.recentMaxMs("muster.agent.heartbeat.confirmation"));
        // A node that waits to vote has no log yet, and its broker follows another one.
        status.setAppliedOffset(Math.max(status.getAppliedOffset(), image.get().nextOffset()));
        config.statusPage().ifPresent(status::setPage);
        security.transport()
                .identity()
                .ifPresent(identity ->
                        status.setCertificateEndMs(identity.endMs()).setCertificateWarningMs(identity.warningMs()));
        health.describe(status);
        if (request.getWithTimeline()) {
            status.setTimeline(timeline.local());
        }
        if (request.getWithPeers()) {
            config.controllerServers().forEach(server -> status.putPeers(server.toString(), -1));
            if (!node.getController().isEmpty()) {
                status.putPeers(node.getController(), node.getControllerId());
            }
            node.getVoterListenersMap().forEach((id, listener) -> {
                if (status.containsPeers(listener)) {
                    status.putPeers(listener, id);
                }
            });
            image.get().brokers().forEach(broker -> status.putPeers(broker.endpoint(), broker.id()));
        }
        reply.onNext(status.build());
        reply.onCompleted();
    }

    @Override
    public void dumpNode(DumpNodeRequest request, StreamObserver<NodeDump> reply) {
        reply.onNext(NodeDump.newBuilder()
                .setConfig(cut(
                        config.effective().stream().map(value -> value + "\n").collect(Collectors.joining())))
                .setMetrics(cut(meters.text()))
                .setLog(RecentLog.text())
                .setThreads(cut(threads()))
                .build());
        reply.onCompleted();
    }

    private static String threads() {
        StringBuilder text = new StringBuilder();
        Thread.getAllStackTraces().forEach((thread, stack) -> {
            text.append('"')
                    .append(thread.getName())
                    .append("\" ")
                    .append(thread.getState())
                    .append('\n');
            for (StackTraceElement frame : stack) {
                text.append("\tat ").append(frame).append('\n');
            }
            text.append('\n');
        });
        return text.toString();
    }

    private static String cut(String text) {
        return text.length() <= TEXT_CHARS_MAX ? text : text.substring(0, TEXT_CHARS_MAX) + "\n(truncated)\n";
    }
}
