package io.muster.node;

import io.muster.agent.Partition;
import io.muster.agent.shell.Agent;
import io.muster.client.Answers;
import io.muster.client.MusterAdmin;
import io.muster.error.ErrorCode;
import io.muster.error.MusterException;
import io.muster.exit.LeaveResult;
import io.muster.log.v1.OperationKind;
import io.muster.log.v1.OperationState;
import io.muster.logging.SafeLogger;
import io.muster.metadata.image.MetadataImage;
import io.muster.metadata.record.Feature;
import io.muster.rpc.v1.ChangeOptions;
import io.muster.rpc.v1.DescribeFeaturesRequest;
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
    private static final long POLL_NS = 200_000_000;
    private static final int NAMED_MAX = 100;

    /** The most that a leave adds to its timeout: the wait to be forgotten, and the last requests of both steps. */
    static final Duration OVERHEAD = UNREGISTER_TIMEOUT.plus(REQUEST_TIMEOUT.multipliedBy(8));

    private final int nodeId;
    private final Agent agent;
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
        this.connect = connect;
    }

    /**
     * Returns when the replicas have moved, when waiting cannot help, or after the timeout or an interrupt. Later calls then return at once.
     *
     * @param isClosing ends this call early; another may continue
     */
    synchronized void moveReplicas(Duration timeout, BooleanSupplier isClosing) {
        long deadlineNs = Waits.deadlineNs(timeout);
        while (!hasWaited && !isClosing.getAsBoolean()) {
            isRequested = true;
            hasWaited = !advance() || !pause(deadlineNs);
        }
    }

    /** Waits between two polls. False if the deadline has passed or the thread is interrupted. */
    private static boolean pause(long deadlineNs) {
        long leftNs = deadlineNs - System.nanoTime();
        LockSupport.parkNanos(Math.min(leftNs, POLL_NS));
        return leftNs > 0 && !Thread.currentThread().isInterrupted();
    }

    /** True if waiting may help. */
    private boolean advance() {
        MetadataImage image = agent.image();
        long epoch = agent.status().brokerEpoch();
        if (epoch < 0 || image.nextOffset() <= epoch) { // until then, the node id may belong to another process
            problem = "This process has not joined the cluster.";
            return !agent.status().state().isFinal();
        }
        try {
            return follow(image);
        } catch (MusterException e) {
            problem = String.valueOf(e.getMessage());
            return e.code() != ErrorCode.FAILED_PRECONDITION && e.code() != ErrorCode.PERMISSION_DENIED;
        }
    }

    private boolean follow(MetadataImage image) {
        List<OperationInfo> operations = operations();
        OperationInfo open = operations.stream()
                .filter(operation ->
                        isOpen(operation) && operation.getBrokersList().contains(nodeId))
                .findFirst()
                .orElse(null);
        if (open != null && empties(open)) { // an operator's serves as well
            operationId = open.getId();
            problem = open.getWaitsFor() + ".";
            int left = image.work(nodeId).replicas();
            if (image.nextOffset() <= operationId || left > open.getStaying()) {
                return true;
            }
            // Nothing else can move now. Data that is only here is worth waiting for a broker to join.
            return left > 0 && !onlyCopies().isEmpty();
        }
        if (operations.stream()
                .anyMatch(each -> each.getId() == operationId && each.getState() == OperationState.CANCELLED)) {
            problem = "An operator cancelled operation " + operationId + ".";
            return false;
        }
        // A controller of an earlier release would remove the broker permanently. An excerpt does not have the format
        // level.
        Feature.OWN_LEAVE.require(Answers.await(admin().describeFeatures(DescribeFeaturesRequest.getDefaultInstance()))
                .getFormatLevel());
        operationId = Answers.await(admin().startOperation(StartOperationRequest.newBuilder()
                        .setKind(OperationKind.DECOMMISSION)
                        .addBrokers(nodeId)
                        .setAsFarAsPossible(true)
                        .setReason("it is leaving the cluster")
                        .setOptions(ChangeOptions.newBuilder().setByBroker(true))
                        .build()))
                .getOperation()
                .getId();
        problem = "Its replicas did not move in time.";
        LOG.info("Broker {} is leaving the cluster: operation {} moves its replicas", nodeId, operationId);
        return true;
    }

    /** Call it when the agent has stopped. No effect unless a leave was requested. */
    synchronized void finish() {
        if (!isRequested) {
            return;
        }
        boolean isEmpty = operationId >= 0 && agent.image().work(nodeId).replicas() == 0;
        if (isEmpty) {
            problem = "It has no replicas; see 'muster history --broker " + nodeId + "'.";
        }
        long deadlineNs = Waits.deadlineNs(isEmpty ? UNREGISTER_TIMEOUT : Duration.ZERO);
        boolean isUnregistered = isUnregistered();
        while (!isUnregistered && pause(deadlineNs)) {
            isUnregistered = isUnregistered();
        }
        List<Partition> only = isUnregistered ? List.of() : onlyCopies();
        result = new LeaveResult(isUnregistered, only);
        if (isUnregistered) {
            LOG.info("Broker {} has left the cluster", nodeId);
        } else {
            LOG.warn("Broker {} is still registered. {} {}", nodeId, problem, describe(only));
        }
    }

    private static String describe(List<Partition> only) {
        if (only.isEmpty()) {
            return "No data is stored only on this broker.";
        }
        return "Keep its directories and start it again: it may have the only copy of "
                + only.subList(0, Math.min(only.size(), NAMED_MAX))
                + (only.size() > NAMED_MAX ? " and " + (only.size() - NAMED_MAX) + " more." : ".");
    }

    boolean isRequested() {
        return isRequested;
    }

    /** If the node failed or was killed before {@link #finish}, the result assumes the worst. */
    LeaveResult result() {
        LeaveResult known = result;
        return known != null ? known : new LeaveResult(false, new LocalOnlyCopies(nodeId, agent.image()).possible());
    }

    private boolean isUnregistered() {
        try {
            return Answers.await(admin().listBrokers(ListBrokersRequest.newBuilder()
                            .setStrict(true)
                            .build()))
                    .getBrokersList()
                    .stream()
                    .noneMatch(broker -> broker.getId() == nodeId);
        } catch (MusterException e) {
            problem = String.valueOf(e.getMessage());
            return false;
        }
    }

    private List<Partition> onlyCopies() {
        LocalOnlyCopies copies = new LocalOnlyCopies(nodeId, agent.image());
        try {
            return copies.confirmed(
                    admin(),
                    operations().stream()
                            .filter(operation -> isOpen(operation) && empties(operation))
                            .flatMap(operation -> operation.getBrokersList().stream())
                            .toList());
        } catch (MusterException e) {
            problem = String.valueOf(e.getMessage());
            return copies.possible();
        }
    }

    private List<OperationInfo> operations() {
        return Answers.await(admin().listOperations(ListOperationsRequest.getDefaultInstance()))
                .getOperationsList();
    }

    private static boolean isOpen(OperationInfo operation) {
        return operation.getState() == OperationState.RUNNING || operation.getState() == OperationState.PAUSED;
    }

    private static boolean empties(OperationInfo operation) {
        return switch (operation.getKind()) {
            case DECOMMISSION, DRAIN, REPLACE, REMOVE -> true;
            default -> false;
        };
    }

    /** Made on first use, because most brokers never leave. */
    private MusterAdmin admin() {
        if (admin == null) {
            admin = connect.apply(REQUEST_TIMEOUT);
        }
        return admin;
    }

    @Override
    public synchronized void close() {
        hasWaited = true;
        if (admin != null) {
            admin.close();
        }
    }
}
