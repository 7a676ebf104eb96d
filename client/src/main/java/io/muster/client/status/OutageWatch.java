package io.muster.client.status;

import io.muster.client.InternalAdmin;
import io.muster.client.MusterAdmin;
import io.muster.rpc.v1.NodeStatus;
import io.muster.rpc.v1.StatusReport;
import java.time.Duration;
import java.util.Comparator;
import java.util.HashMap;
import java.util.Map;
import java.util.Objects;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;

/**
 * Keeps the answers of the nodes current while no controller answers. Their leases end within seconds then, and a survey of all nodes is as late as
 * the slowest one. So this asks a few again, each on its own, and removes the leases of the others. Not thread-safe.
 */
final class OutageWatch {
    /** More than there are voters. */
    private static final int ASKED_MAX = 10;

    private final MusterAdmin admin;

    /** By listener. */
    private final Map<String, CompletableFuture<NodeStatus>> questions = new HashMap<>();

    OutageWatch(MusterAdmin admin) {
        this.admin = admin;
    }

    /** Asks the nodes that have responded so far, voters first, and waits for them up to {@code limit}. */
    void update(StatusReport.Builder report, Duration limit) {
        questions
                .values()
                .removeIf(question ->
                        question.isDone() && question.resultNow().getFailure().isEmpty());
        report.getNodesList().stream()
                .filter(node -> node.getFailure().isEmpty())
                .sorted(Comparator.comparing(node -> node.getVotersCount() == 0))
                .limit(ASKED_MAX)
                .forEach(node -> questions.computeIfAbsent(node.getListener(), this::ask));
        CompletableFuture.allOf(questions.values().toArray(CompletableFuture<?>[]::new))
                .completeOnTimeout(null, limit.toMillis(), TimeUnit.MILLISECONDS)
                .join();
        for (NodeStatus.Builder node : report.getNodesBuilderList()) {
            CompletableFuture<NodeStatus> question = questions.get(node.getListener());
            if (question != null && question.isDone()) {
                take(
                        Objects.requireNonNull(questions.remove(node.getListener()))
                                .resultNow(),
                        node);
            } else {
                node.clearLeaseValid();
            }
        }
    }

    private CompletableFuture<NodeStatus> ask(String listener) {
        return InternalAdmin.inspectNode(admin, listener)
                .exceptionally(failure -> NodeStatus.newBuilder()
                        .setListener(listener)
                        .setFailure(failure.toString())
                        .build())
                .toCompletableFuture();
    }

    /** Keeps what the survey has derived from the other nodes. */
    private static void take(NodeStatus now, NodeStatus.Builder node) {
        NodeStatus before = node.build();
        node.clear().mergeFrom(now).setId(before.getId()).setListener(before.getListener());
        if (now.getFailure().isEmpty()) {
            node.clearBrokerConnections()
                    .setLag(before.getLag())
                    .setConnection(before.getConnection())
                    .putAllConflictingLogs(before.getConflictingLogsMap());
        }
    }

    /** The controller answers again. */
    void end() {
        questions.clear();
    }
}
