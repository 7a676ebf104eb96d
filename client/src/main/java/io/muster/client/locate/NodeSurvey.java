package io.muster.client.locate;

import io.grpc.ManagedChannel;
import io.grpc.StatusRuntimeException;
import io.muster.client.transport.Channels;
import io.muster.client.transport.ErrorStatus;
import io.muster.error.ErrorCode;
import io.muster.error.MusterException;
import io.muster.net.HostPort;
import io.muster.rpc.v1.ConnectionPath;
import io.muster.rpc.v1.DescribeNodeReply;
import io.muster.rpc.v1.DumpNodeRequest;
import io.muster.rpc.v1.InspectNodeRequest;
import io.muster.rpc.v1.InspectionServiceGrpc;
import io.muster.rpc.v1.NodeDump;
import io.muster.rpc.v1.NodeList;
import io.muster.rpc.v1.NodeStatus;
import io.muster.rpc.v1.Timeline;
import io.muster.task.Threads;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Collection;
import java.util.Comparator;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.function.Function;
import java.util.stream.Collectors;

/** Asks each node of a cluster how it is: first the bootstrap nodes, then all that these know. Needs no controller. Thread-safe. */
public final class NodeSurvey {
    private static final int AT_ONCE = 32;
    /** A node that hangs must not cost the whole timeout of a call. */
    private static final long ANSWER_MS_MAX = 3_000;

    private static final int UNKNOWN = -1;

    private final KnownCluster cluster;
    private final Channels channels;
    private final Duration timeout;

    private record Inspection(NodeStatus status, boolean mayRequireTls) {}

    public NodeSurvey(KnownCluster cluster, Channels channels, Duration timeout) {
        this.cluster = cluster;
        this.channels = channels;
        this.timeout = timeout;
    }

    /**
     * All nodes, also those that give no answer. Blocks.
     *
     * @throws MusterException UNAVAILABLE if none answers
     */
    public NodeList inspectAll() {
        Map<String, Integer> known = new TreeMap<>();
        List<Inspection> first =
                inspectBootstrap(InspectNodeRequest.newBuilder().setWithPeers(true));
        List<NodeStatus> nodes =
                first.stream().map(Inspection::status).collect(Collectors.toCollection(ArrayList::new));
        if (nodes.stream().noneMatch(NodeSurvey::answers)) {
            String problem = nodes.stream()
                    .map(node -> node.getListener() + ": " + node.getFailure())
                    .collect(Collectors.joining("; ", "Cannot connect to ", "."));
            throw new ConnectionFailure(problem, first.stream().anyMatch(Inspection::mayRequireTls))
                    .toError(ErrorCode.UNAVAILABLE, ConnectionFailure.SET_BOOTSTRAP);
        }
        Set<String> asked = nodes.stream().map(NodeStatus::getListener).collect(Collectors.toCollection(HashSet::new));
        // A broker knows few other brokers, but it knows voters, which know all.
        for (int round = 0; round < 2; round++) {
            nodes.forEach(node -> node.getPeersMap().forEach((listener, id) -> known.merge(listener, id, Math::max)));
            boolean hasVoter = nodes.stream().anyMatch(node -> node.getLogId() != 0);
            List<String> others = known.keySet().stream().filter(asked::add).toList();
            inspect(
                            others,
                            InspectNodeRequest.newBuilder()
                                    .setWithPeers(!hasVoter)
                                    .build())
                    .forEach(other -> nodes.add(other.status()));
        }
        return merged(nodes, known);
    }

    /** One node, or why it gives no answer. Blocks. */
    public NodeStatus inspectOne(String listener) {
        return inspect(listener, InspectNodeRequest.getDefaultInstance()).status();
    }

    /** The timelines of the bootstrap nodes; empty for one that does not respond. Blocks. */
    public List<Timeline> timelines() {
        return inspectBootstrap(InspectNodeRequest.newBuilder().setWithTimeline(true)).stream()
                .map(node -> node.status().getTimeline())
                .toList();
    }

    private List<Inspection> inspectBootstrap(InspectNodeRequest.Builder request) {
        return inspect(cluster.bootstrap().stream().map(HostPort::toString).toList(), request.build());
    }

    /** Two addresses may lead to one node. It is listed once, with its answer if there is any. */
    static NodeList merged(List<NodeStatus> nodes, Map<String, Integer> known) {
        long furthest =
                nodes.stream().mapToLong(NodeStatus::getAppliedOffset).max().orElse(0);
        Map<Integer, ConnectionPath> paths = new TreeMap<>();
        for (NodeStatus voter : nodes) {
            voter.getBrokerConnectionsMap().forEach((broker, path) -> paths.merge(broker, path, Reachability::worse));
        }
        paths.values().removeIf(path -> path == ConnectionPath.UNRECOGNIZED);
        Map<String, Map<String, Long>> conflicts = new TreeMap<>();
        Set<Integer> listed = new HashSet<>();
        NodeList.Builder list = NodeList.newBuilder();
        nodes.stream()
                .map(node -> answers(node)
                        ? node.toBuilder()
                                .clearPeers()
                                .putAllConflictingLogs(conflicts.computeIfAbsent(
                                        node.getClusterId(), id -> ConflictingLogs.among(nodes, id)))
                                .clearBrokerConnections()
                                .setConnection(
                                        paths.getOrDefault(node.getId(), ConnectionPath.CONNECTION_PATH_UNSPECIFIED))
                                .setLag(furthest - node.getAppliedOffset())
                                .build()
                        : node.toBuilder()
                                .setId(known.getOrDefault(node.getListener(), UNKNOWN))
                                .build())
                .sorted(Comparator.comparingInt(NodeStatus::getId).thenComparing(node -> !answers(node)))
                .filter(node -> node.getId() == UNKNOWN || listed.add(node.getId()))
                .forEach(list::addNodes);
        return list.build();
    }

    private static boolean answers(NodeStatus node) {
        return node.getFailure().isEmpty();
    }

    private List<Inspection> inspect(Collection<String> listeners, InspectNodeRequest request) {
        ExecutorService threads = Executors.newFixedThreadPool(AT_ONCE, Threads.daemons("muster-survey"));
        try {
            List<CompletableFuture<Inspection>> answers = listeners.stream()
                    .map(listener -> CompletableFuture.supplyAsync(() -> inspect(listener, request), threads))
                    .toList();
            return answers.stream().map(CompletableFuture::join).toList();
        } finally {
            threads.shutdownNow();
        }
    }

    private Inspection inspect(String listener, InspectNodeRequest request) {
        long limitMs = Math.min(ANSWER_MS_MAX, timeout.toMillis());
        long beganMs = System.currentTimeMillis();
        AtomicBoolean connectFailed = new AtomicBoolean();
        try {
            NodeStatus status = ask(listener, channel -> {
                try {
                    return InspectionServiceGrpc.newBlockingStub(channel)
                            .withDeadlineAfter(limitMs, TimeUnit.MILLISECONDS)
                            .inspectNode(request);
                } catch (StatusRuntimeException e) {
                    connectFailed.set(CallFailure.isConnectFailure(e, channel));
                    throw e;
                }
            });
            return new Inspection(status, false);
        } catch (MusterException | IllegalArgumentException e) {
            NodeStatus failed = NodeStatus.newBuilder()
                    .setListener(listener)
                    .setFailure(String.valueOf(e.getMessage()))
                    .setConnectFailedMs(connectFailed.get() ? beganMs : 0)
                    .build();
            return new Inspection(
                    failed, e.getCause() instanceof StatusRuntimeException call && CallFailure.mayRequireTls(call));
        }
    }

    /** The part of a node's status that its description holds. */
    public static NodeStatus.Builder statusOf(DescribeNodeReply node) {
        boolean isRunningVoter = !node.getRaftId().isEmpty() && node.getAppliedOffset() > 0;
        return NodeStatus.newBuilder()
                .setId(node.getNodeId())
                .setClusterId(node.getClusterId())
                .setClusterName(node.getClusterName())
                .setLogId(isRunningVoter ? node.getLogId() : 0)
                .setAwaitsAddition(node.getAwaitsAddition())
                .setHasVoterList(node.getQuorumVotersCount() > 0)
                .setListener(node.getAdvertisedListener())
                .setVersion(node.getVersion())
                .addAllRoles(node.getRolesList())
                .setAppliedOffset(node.getAppliedOffset())
                .addAllDifferences(node.getDifferencesList());
    }

    /** The settings, metrics and threads of one node. Blocks. */
    public NodeDump dump(String listener) {
        return ask(
                listener,
                channel -> InspectionServiceGrpc.newBlockingStub(channel)
                        .withDeadlineAfter(timeout.toMillis(), TimeUnit.MILLISECONDS)
                        .dumpNode(DumpNodeRequest.getDefaultInstance()));
    }

    /** On a connection of its own: hundreds of idle ones would stay open otherwise. */
    private <T> T ask(String listener, Function<ManagedChannel, T> question) {
        ManagedChannel channel = channels.to(listener).build();
        try {
            return question.apply(channel);
        } catch (StatusRuntimeException e) {
            throw new MusterException(ErrorStatus.codeOf(e), CallFailure.why(e, channel), e);
        } finally {
            channel.shutdownNow();
        }
    }
}
