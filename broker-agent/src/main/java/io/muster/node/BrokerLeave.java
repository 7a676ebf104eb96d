package io.muster.node;

import io.muster.agent.Partition;
import io.muster.agent.shell.Agent;
import io.muster.client.MusterAdmin;
import io.muster.error.ErrorCode;
import io.muster.error.MusterException;
import io.muster.exit.LeaveResult;
import io.muster.log.v1.OperationKind;
import io.muster.log.v1.OperationState;
import io.muster.logging.SafeLogger;
import io.muster.metadata.image.MetadataImage;
import io.muster.rpc.v1.ChangeOptions;
import io.muster.rpc.v1.ListBrokersRequest;
import io.muster.rpc.v1.ListOperationsRequest;
import io.muster.rpc.v1.OperationInfo;
import io.muster.rpc.v1.StartOperationRequest;
import io.muster.task.Waits;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.locks.LockSupport;
import java.util.function.BooleanSupplier;
import java.util.function.Function;
import org.jspecify.annotations.Nullable;

/**
 * A broker leaves for good, in two steps around the stop of its agent. It decommissions itself and waits for its replicas to move. Then
 * it waits for the controller to forget it, and reports the outcome. Thread-safe.
 */
final class BrokerLeave implements AutoCloseable {
    private static final SafeLogger LOG = SafeLogger.of(BrokerLeave.class);
    private static final Duration REQUEST_TIMEOUT = Duration.ofSeconds(2);
    private static final Duration UNREGISTER_TIMEOUT = Duration.ofSeconds(5);
    private static final Duration POLL_TIMEOUT = Duration.ofSeconds(5);
    private static final Duration FINISH_TIMEOUT = UNREGISTER_TIMEOUT.plus(REQUEST_TIMEOUT);
    private static final long POLL_NS = 200_000_000;
    private static final int NAMED_MAX = 100;

    /** The most that a leave adds to the timeout of a stop: a poll that is in progress, and {@link #finish}. */
    static final Duration OVERHEAD = POLL_TIMEOUT.plus(FINISH_TIMEOUT);

    private final int nodeId;
    private final Agent agent;
    private final LocalOnlyCopies copies;
    private final Function<Duration, MusterAdmin> connect;
    private @Nullable MusterAdmin admin;
    private long operationId = -1;
    private boolean hasWaited;
    private String problem = "";
    private volatile @Nullable LeaveResult result;
    private volatile boolean isRequested;

    /** @param connect makes an admin client with the given timeout */
    BrokerLeave(int nodeId, Agent agent, Function<Duration, MusterAdmin> connect) {
        this.nodeId = nodeId;
        this.agent = agent;
        this.copies = new LocalOnlyCopies(nodeId);
        this.connect = connect;
    }

    /**
     * Returns when the replicas have moved, when waiting cannot help, or after the timeout or an interrupt. Later calls then return at once.
     *
     * @param isClosing ends this call early; another may continue
     */
    synchronized void moveReplicas(Duration timeout, BooleanSupplier isClosing) {
        long deadlineNs = Waits.deadlineNs(timeout);
        // Even without a timeout the operation must start, so that the controller can continue it.
        long requestsEndNs = timeout.compareTo(REQUEST_TIMEOUT) < 0 ? Waits.deadlineNs(REQUEST_TIMEOUT) : deadlineNs;
        while (!hasWaited && !isClosing.getAsBoolean()) {
            isRequested = true;
            long nowNs = System.nanoTime();
            hasWaited = !advance(nowNs + Math.min(requestsEndNs - nowNs, POLL_TIMEOUT.toNanos())) || !pause(deadlineNs);
        }
    }

    /** Waits between two polls. False if no time is left for another, or the thread is interrupted. */
    private static boolean pause(long deadlineNs) {
        long leftNs = deadlineNs - System.nanoTime();
        boolean isLast = leftNs < 2 * POLL_NS;
        LockSupport.parkNanos(isLast ? leftNs : POLL_NS);
        return !isLast && !Thread.currentThread().isInterrupted();
    }

    /** True if waiting may help. */
    private boolean advance(long deadlineNs) {
        if (agent.status().state().isFinal()) {
            problem = "The broker had already stopped.";
            return false;
        }
        if (!hasJoined()) {
            problem = "This process has not joined the cluster.";
            return true;
        }
        try {
            return follow(agent.image(), controller(deadlineNs));
        } catch (MusterException e) {
            problem = describe(e);
            return e.code() != ErrorCode.FAILED_PRECONDITION && e.code() != ErrorCode.PERMISSION_DENIED;
        }
    }

    /** Until then, the node id may belong to another process, and the image may lack the broker's replicas. */
    private boolean hasJoined() {
        long epoch = agent.status().brokerEpoch();
        return epoch >= 0 && agent.image().nextOffset() > epoch;
    }

    private boolean follow(MetadataImage image, BoundedAdmin controller) {
        List<OperationInfo> operations = controller
                .ask(client -> client.listOperations(ListOperationsRequest.getDefaultInstance()))
                .getOperationsList();
        OperationInfo open = operations.stream()
                .filter(operation -> LocalOnlyCopies.isEmptying(operation)
                        && operation.getBrokersList().contains(nodeId))
                .findFirst()
                .orElse(null);
        if (open != null) { // an operator's serves as well
            operationId = open.getId();
            problem = open.getWaitsFor() + ".";
            int left = image.work(nodeId).replicas();
            if (image.nextOffset() <= operationId || left > open.getStaying()) {
                return true;
            }
            // Nothing else can move now. Data that is only here is worth waiting for a broker to join.
            return left > 0 && !copies.confirmed(controller).isEmpty();
        }
        if (operations.stream()
                .anyMatch(each -> each.getId() == operationId && each.getState() == OperationState.CANCELLED)) {
            problem = "An operator cancelled operation " + operationId + ".";
            return false;
        }
        start(controller);
        return true;
    }

    private void start(BoundedAdmin controller) {
        StartOperationRequest request = StartOperationRequest.newBuilder()
                .setKind(OperationKind.DECOMMISSION)
                .addBrokers(nodeId)
                .setAsFarAsPossible(true)
                .setReason("it is leaving the cluster")
                .setOptions(ChangeOptions.newBuilder().setByBroker(true))
                .build();
        operationId = controller
                .ask(client -> client.startOperation(request))
                .getOperation()
                .getId();
        problem = "Its replicas did not move in time.";
        LOG.info("Broker {} is leaving the cluster: operation {} moves its replicas", nodeId, operationId);
    }

    /** Call it when the agent has stopped. No effect unless a leave was requested. Returns within {@link #FINISH_TIMEOUT}. */
    synchronized void finish() {
        if (!isRequested) {
            return;
        }
        BoundedAdmin controller = controller(Waits.deadlineNs(FINISH_TIMEOUT));
        // An election or a singleton that only this process could run is dormant now, so its replica can move.
        boolean isEmpty = operationId >= 0
                && agent.image()
                        .partitionsOn(nodeId)
                        .allMatch(state -> state.resource().isOptional());
        if (isEmpty) {
            problem = "It has no work left; see 'muster history --broker " + nodeId + "'.";
        }
        long deadlineNs = Waits.deadlineNs(isEmpty ? UNREGISTER_TIMEOUT : REQUEST_TIMEOUT);
        boolean isUnlisted = isUnlisted(deadlineNs);
        while (isEmpty && !isUnlisted && pause(deadlineNs)) {
            isUnlisted = isUnlisted(deadlineNs);
        }
        try {
            // Also if it is unlisted: a restored cluster may not know the broker that has its data.
            List<Partition> only = copies.confirmed(controller);
            result = new LeaveResult(isUnlisted && only.isEmpty(), only);
            if (!only.isEmpty()) {
                warn(keep(only));
            } else if (isUnlisted) {
                LOG.info("Broker {} has left the cluster", nodeId);
            } else {
                warn("No data is stored only on this broker.");
            }
        } catch (MusterException e) {
            problem = describe(e);
            warn(keep(copies.possible(agent.image())));
        }
    }

    /** The client's own message for an unreachable cluster gives advice for the command line. */
    private static String describe(MusterException failure) {
        return failure.code() == ErrorCode.UNAVAILABLE || failure.code() == ErrorCode.TIMED_OUT
                ? "No controller responded."
                : String.valueOf(failure.getMessage());
    }

    private void warn(String advice) {
        LOG.warn("Broker {} has stopped, but has not left the cluster. {} {}", nodeId, problem, advice);
    }

    /** @param only empty if it is unknown */
    private static String keep(List<Partition> only) {
        return "Keep its directories and start it again: it may have the only copy of "
                + (only.isEmpty() ? "some data" : only.subList(0, Math.min(only.size(), NAMED_MAX)))
                + (only.size() > NAMED_MAX ? " and " + (only.size() - NAMED_MAX) + " more." : ".");
    }

    boolean isRequested() {
        return isRequested;
    }

    /**
     * Without an answer from the controller in {@link #finish}, the result assumes the worst.
     *
     * @throws MusterException if the broker does not know its replicas either: an empty list would say that its data is safe
     */
    LeaveResult result() {
        LeaveResult known = result;
        if (known != null) {
            return known;
        }
        if (!hasJoined()) {
            throw new MusterException(
                    ErrorCode.UNAVAILABLE,
                    "Broker " + nodeId + " has stopped without joining the cluster, so it does not know its replicas. "
                            + keep(List.of()));
        }
        return new LeaveResult(false, copies.possible(agent.image()));
    }

    private boolean isUnlisted(long deadlineNs) {
        try {
            return controller(deadlineNs)
                    .ask(client -> client.listBrokers(
                            ListBrokersRequest.newBuilder().setStrict(true).build()))
                    .getBrokersList()
                    .stream()
                    .noneMatch(broker -> broker.getId() == nodeId);
        } catch (MusterException e) {
            problem = describe(e);
            return false;
        }
    }

    /** Connects on first use, because most brokers never leave. */
    private BoundedAdmin controller(long deadlineNs) {
        if (admin == null) {
            admin = connect.apply(REQUEST_TIMEOUT);
        }
        return new BoundedAdmin(admin, deadlineNs);
    }

    @Override
    public synchronized void close() {
        hasWaited = true;
        if (admin != null) {
            admin.close();
        }
    }
}
