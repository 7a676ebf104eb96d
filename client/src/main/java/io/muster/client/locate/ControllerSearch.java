package io.muster.client.locate;

import io.grpc.ManagedChannel;
import io.grpc.Status;
import io.grpc.StatusRuntimeException;
import io.muster.client.transport.ErrorStatus;
import io.muster.error.ErrorCode;
import io.muster.error.MusterException;
import io.muster.net.HostPort;
import io.muster.rpc.v1.DescribeNodeReply;
import io.muster.rpc.v1.DescribeNodeRequest;
import io.muster.rpc.v1.NodeServiceGrpc;
import io.muster.text.Lengths;
import io.muster.text.OneLine;
import java.time.Duration;
import java.util.ArrayDeque;
import java.util.Deque;
import java.util.HashMap;
import java.util.HashSet;
import java.util.LinkedHashMap;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.BlockingQueue;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.Future;
import java.util.concurrent.LinkedBlockingQueue;
import java.util.concurrent.TimeUnit;
import java.util.function.LongSupplier;
import java.util.stream.Collectors;
import org.jspecify.annotations.Nullable;

/**
 * Asks the nodes that a client knows for the controller. A node counts as the controller only by its own reply, so a hint that leads
 * nowhere does not end the search. A silent node does not block it either: its question stays open while the others are asked. Blocks.
 * Not thread-safe.
 */
final class ControllerSearch {
    /** How long a node may take before the next one is asked too. */
    private static final long HEAD_START_MS = 500;

    /** The first timeout of a question. It doubles each time that the node exceeds it. */
    static final long DESCRIBE_MS = 2_000;

    private final KnownCluster cluster;
    private final LongSupplier leftMs;
    private final Map<HostPort, String> failures = new LinkedHashMap<>();
    private final Map<HostPort, Long> timeoutsMs = new HashMap<>();
    /** The controller that each node named in its latest reply. */
    private final Map<HostPort, HostPort> hints = new LinkedHashMap<>();
    /** The nodes to which the latest connection failed; true if it was not even established, unlike after a failed TLS handshake. */
    private final Map<HostPort, Boolean> unreachable = new HashMap<>();

    private final Set<HostPort> open = new HashSet<>();
    private final BlockingQueue<Question> completed = new LinkedBlockingQueue<>();
    private boolean everAnswered;
    private boolean tooSlow;
    private boolean refused;
    private boolean mayRequireTls;

    private record Question(
            HostPort node, ManagedChannel channel, Future<DescribeNodeReply> reply, boolean reportsTimeout) {}

    /** @param leftMs the time until the caller's deadline */
    ControllerSearch(KnownCluster cluster, LongSupplier leftMs) {
        this.cluster = cluster;
        this.leftMs = leftMs;
    }

    /** Asks each node once, and follows their hints. Returns null if none is the controller. */
    @Nullable
    HostPort round() throws InterruptedException {
        tooSlow = false;
        Deque<HostPort> next = new ArrayDeque<>(cluster.nodes());
        Set<HostPort> asked = new HashSet<>(open);
        HostPort awaited = null;
        while (true) {
            while (awaited == null && !next.isEmpty()) {
                HostPort node = next.removeFirst();
                if (asked.add(node)) {
                    ask(node);
                    awaited = node;
                }
            }
            boolean waitsForAny = !everAnswered && !open.isEmpty();
            Question question =
                    completed.poll(awaited != null || waitsForAny ? HEAD_START_MS : 0, TimeUnit.MILLISECONDS);
            if (question == null && awaited == null && !waitsForAny) {
                return null;
            }
            if (question != null && isController(question, next)) {
                failures.remove(question.node());
                return question.node();
            }
            if (question == null || question.node().equals(awaited)) {
                awaited = null;
            }
        }
    }

    private void ask(HostPort node) {
        ManagedChannel channel = cluster.channels.to(node);
        long timeoutMs = Math.max(1, Math.min(timeoutsMs.getOrDefault(node, DESCRIBE_MS), leftMs.getAsLong()));
        var reply = NodeServiceGrpc.newFutureStub(channel)
                .withDeadlineAfter(timeoutMs, TimeUnit.MILLISECONDS)
                .describeNode(DescribeNodeRequest.getDefaultInstance());
        open.add(node);
        boolean isFirst = failures.putIfAbsent(node, "no reply yet") == null;
        // A retry just before the caller's deadline may time out on a healthy node. That must not hide its earlier
        // reply.
        boolean reportsTimeout = isFirst || timeoutMs >= HEAD_START_MS;
        reply.addListener(() -> completed.add(new Question(node, channel, reply, reportsTimeout)), Runnable::run);
    }

    private boolean isController(Question question, Deque<HostPort> next) throws InterruptedException {
        HostPort node = question.node();
        open.remove(node);
        DescribeNodeReply reply;
        try {
            reply = question.reply().get();
        } catch (ExecutionException e) {
            failed(question, Status.fromThrowable(e).asRuntimeException(Status.trailersFromThrowable(e)));
            return false;
        }
        everAnswered = true;
        hints.remove(node);
        unreachable.remove(node);
        String who = "node " + reply.getNodeId();
        if (!cluster.isMember(node, reply)) {
            failures.put(node, who + " belongs to another cluster");
        } else if (!cluster.noteOffset(reply)) {
            failures.put(node, who + " belongs to the pre-recovery quorum, or has not caught up with the recovery");
        } else if (reply.getControllerId() >= 0 && reply.getControllerId() == reply.getNodeId()) {
            return true;
        } else if (reply.getController().isBlank()) {
            failures.put(node, who + " knows no controller");
        } else {
            failures.put(node, who + " reports " + OneLine.of(reply.getController()) + " as the controller");
            HostPort controller = HostPort.parse(reply.getController());
            hints.put(node, controller);
            next.addFirst(controller);
        }
        return false;
    }

    private void failed(Question question, StatusRuntimeException e) {
        boolean isTimeout = e.getStatus().getCode() == Status.Code.DEADLINE_EXCEEDED;
        if (!isTimeout || question.reportsTimeout()) {
            failures.put(question.node(), CallFailure.why(e, question.channel()));
            hints.remove(question.node());
            if (CallFailure.isUnreachable(e, question.channel())) {
                unreachable.put(question.node(), CallFailure.isConnectFailure(e, question.channel()));
            } else {
                unreachable.remove(question.node());
            }
        }
        refused |= CallFailure.isRefusedCertificate(e) || ErrorStatus.isAccessDenial(e);
        mayRequireTls |= CallFailure.mayRequireTls(e);
        if (isTimeout) {
            tooSlow = true;
            timeoutsMs.put(question.node(), 2 * timeoutsMs.getOrDefault(question.node(), DESCRIBE_MS));
        }
    }

    /** Records why a call to this node failed. */
    void failed(HostPort node, String why) {
        failures.put(node, why);
    }

    /** Records that a node has answered a call, so the cluster exists. */
    void answered() {
        everAnswered = true;
    }

    boolean everAnswered() {
        return everAnswered;
    }

    /** False if every node failed at once, and none has ever answered. */
    boolean isWorthRepeating() {
        return everAnswered || tooSlow;
    }

    /** The error for a caller that gives up. */
    MusterException giveUp(Duration timeout) {
        for (Map.Entry<HostPort, HostPort> hint : hints.entrySet()) {
            if (unreachable.containsKey(hint.getValue())) {
                return unreachableController(hint.getKey(), hint.getValue());
            }
        }
        String tried = failures.entrySet().stream()
                .map(e -> e.getKey() + ": " + e.getValue().replaceFirst("\\.$", ""))
                .collect(Collectors.joining("; "));
        String within = " within " + Lengths.words(timeout) + " (" + tried + ").";
        if (everAnswered) {
            return new MusterException(
                    ErrorCode.NOT_CONTROLLER,
                    "The cluster had no controller" + within
                            + " Check that a majority of the voters is running and that they can reach each other.");
        }
        if (tooSlow) {
            return new ConnectionFailure("No node reported a controller" + within, mayRequireTls)
                    .toError(
                            ErrorCode.TIMED_OUT,
                            "If these are Muster nodes, they are unreachable, overloaded or hung. Check their logs, or try a longer --timeout.");
        }
        String problem = "Cannot connect to " + tried + ".";
        if (refused) {
            return new MusterException(
                    ErrorCode.UNAVAILABLE,
                    problem
                            + " It may be revoked, expired, or issued by another CA. Check the node logs for the reason.");
        }
        return new ConnectionFailure(problem, mayRequireTls)
                .toError(ErrorCode.UNAVAILABLE, ConnectionFailure.SET_BOOTSTRAP);
    }

    private MusterException unreachableController(HostPort node, HostPort controller) {
        String problem = "The node at " + node + " responded, but the controller that it reports, " + controller
                + ", cannot be reached from here: " + failures.get(controller) + ".";
        String advice = unreachable.getOrDefault(controller, false)
                ? " Connect from inside the cluster's network, or forward a port to that address and use it as --bootstrap."
                : " Check that node's log and its security settings.";
        return new MusterException(
                ErrorCode.NOT_CONTROLLER,
                problem + advice + " If the controller has just failed, retry.",
                new UnreachableController(problem));
    }
}
