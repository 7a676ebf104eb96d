package io.muster.client.restart;

import io.muster.client.MusterAdmin;
import io.muster.error.ErrorCode;
import io.muster.error.MusterException;
import io.muster.log.v1.BrokerWorkload;
import io.muster.log.v1.OperationKind;
import io.muster.rpc.v1.BrokerInfo;
import io.muster.rpc.v1.CanStopReply;
import io.muster.rpc.v1.CanStopRequest;
import io.muster.rpc.v1.ChangeOperationRequest;
import io.muster.rpc.v1.ChangeOptions;
import io.muster.rpc.v1.ListBrokersRequest;
import io.muster.rpc.v1.ListOperationsRequest;
import io.muster.rpc.v1.ListPartitionsRequest;
import io.muster.rpc.v1.OperationAction;
import io.muster.rpc.v1.OperationInfo;
import io.muster.rpc.v1.StartOperationRequest;
import java.time.Duration;
import java.util.Collection;
import java.util.List;
import java.util.Set;
import java.util.UUID;
import java.util.concurrent.CompletionException;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.ExecutionException;
import java.util.function.Supplier;

/**
 * The calls of a rolling restart. While the controller itself restarts, calls fail for a while, so each is repeated until a deadline.
 * Reads are strict: a deposed controller would show the brokers as they were. Used by one thread.
 */
final class PatientCalls {
    private static final long PAUSE_MS = 300;

    private final MusterAdmin admin;
    /** When calls are no longer repeated, by {@link System#nanoTime}. */
    private long deadlineNs = System.nanoTime();

    PatientCalls(MusterAdmin admin) {
        this.admin = admin;
    }

    void allow(Duration time) {
        deadlineNs = System.nanoTime() + time.toNanos();
    }

    /** What is left of the allowed time; zero or less if it is over. */
    Duration left() {
        return Duration.ofNanos(deadlineNs - System.nanoTime());
    }

    boolean isLate() {
        return left().toMillis() <= 0;
    }

    List<BrokerInfo> brokers(Collection<Integer> ids) throws InterruptedException {
        return ask(() -> admin.listBrokers(
                        ListBrokersRequest.newBuilder().setStrict(true).build()))
                .getBrokersList()
                .stream()
                .filter(broker -> ids.contains(broker.getId()))
                .toList();
    }

    CanStopReply canStop(Collection<Integer> ids) throws InterruptedException {
        return ask(() -> admin.canStop(
                CanStopRequest.newBuilder().addAllBrokers(ids).setStrict(true).build()));
    }

    ReplicaCount replicas(int broker) throws InterruptedException {
        return replicas(broker, BrokerWorkload.getDefaultInstance());
    }

    ReplicaCount replicas(int broker, BrokerWorkload workload) throws InterruptedException {
        ListPartitionsRequest request = ListPartitionsRequest.newBuilder()
                .setBroker(broker)
                .setStrict(true)
                .build();
        return ask(() -> {
            ReplicaCount count = new ReplicaCount(broker, workload);
            return admin.listPartitions(request, count::add).thenApply(nothing -> count);
        });
    }

    /** The names of the cluster's unserved partitions; none if the controller's release cannot list them. */
    Set<String> unserved() throws InterruptedException {
        ListPartitionsRequest request =
                ListPartitionsRequest.newBuilder().setUnserved(true).build();
        Set<String> names = ConcurrentHashMap.newKeySet();
        try {
            ask(() -> admin.listPartitions(
                    request, piece -> piece.getPartitionsList().forEach(each -> names.add(ReplicaCount.name(each)))));
        } catch (MusterException e) {
            if (e.code() != ErrorCode.FAILED_PRECONDITION) {
                throw e;
            }
        }
        return names;
    }

    OperationInfo operation(long id) throws InterruptedException {
        return ask(() -> admin.listOperations(ListOperationsRequest.newBuilder()
                        .setId(id)
                        .setStrict(true)
                        .build()))
                .getOperations(0);
    }

    /** A request for maintenance of these brokers. However often it is sent, it begins one operation. */
    static StartOperationRequest maintenance(Collection<Integer> ids, Duration length) {
        return StartOperationRequest.newBuilder()
                .setKind(OperationKind.MAINTENANCE)
                .addAllBrokers(ids)
                .setDurationMs(length.toMillis())
                .setReason("rolling restart")
                .setOptions(repeatable())
                .build();
    }

    OperationInfo begin(StartOperationRequest request) throws InterruptedException {
        return ask(() -> admin.startOperation(request)).getOperation();
    }

    /** Cancels an operation, unless it has ended. */
    void cancel(long operation) throws InterruptedException {
        ChangeOperationRequest request = ChangeOperationRequest.newBuilder()
                .setId(operation)
                .setAction(OperationAction.CANCEL)
                .setOptions(repeatable())
                .build();
        try {
            ask(() -> admin.changeOperation(request));
        } catch (MusterException e) {
            if (e.code() != ErrorCode.FAILED_PRECONDITION && e.code() != ErrorCode.NOT_FOUND) {
                throw e;
            }
        }
    }

    /** With one id for all attempts, a change is applied only once. */
    private static ChangeOptions repeatable() {
        return ChangeOptions.newBuilder()
                .setRequestId(UUID.randomUUID().toString())
                .build();
    }

    private <T> T ask(Supplier<CompletionStage<T>> call) throws InterruptedException {
        while (true) {
            try {
                return call.get().toCompletableFuture().get();
            } catch (ExecutionException e) {
                if (!(e.getCause() instanceof MusterException failure)) {
                    throw new CompletionException(e.getCause());
                }
                if (!failure.code().isRetryable()) {
                    throw failure;
                }
                if (isLate()) {
                    throw new MusterException(
                            failure.code(), "The cluster did not respond in time: " + firstLine(failure), failure);
                }
            }
            Thread.sleep(PAUSE_MS);
        }
    }

    /** The second line of an unknown outcome says how to repeat a single command. */
    private static String firstLine(MusterException failure) {
        return String.valueOf(failure.getMessage()).lines().findFirst().orElse("");
    }
}
