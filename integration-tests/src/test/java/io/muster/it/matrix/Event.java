package io.muster.it.matrix;

import io.muster.Muster;
import io.muster.agent.Ownership;
import io.muster.client.Answers;
import io.muster.exit.LeaveResult;
import io.muster.log.v1.OperationKind;
import io.muster.log.v1.OperationState;
import io.muster.rpc.v1.ChangeOperationRequest;
import io.muster.rpc.v1.ListOperationsRequest;
import io.muster.rpc.v1.OperationAction;
import io.muster.rpc.v1.OperationInfo;
import io.muster.rpc.v1.OperationReply;
import io.muster.rpc.v1.StartOperationRequest;
import java.util.List;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.CountDownLatch;
import java.util.function.Consumer;
import java.util.function.Function;
import java.util.function.Predicate;
import java.util.function.Supplier;

/** The columns of the matrix. Each begins with nodes 1 to 3, even and healthy. */
enum Event {
    /** Runs in a JVM of its own. Node 1 is the only voter, so it declares its resources while it writes the first batch. */
    FIRST_START(Kind.UNPLANNED, cluster -> () -> {}),
    JOIN(Kind.BALANCING, cluster -> {
        cluster.start(4);
        return () -> cluster.stop(Event::leave, 4);
    }),
    CLOSE(Kind.ONE_NODE, cluster -> stop(cluster, Muster::close)),
    LEAVE(Kind.ONE_NODE, cluster -> stop(cluster, Event::leave)),
    DRAIN(Kind.ONE_NODE, cluster -> {
        awaitProgress(
                cluster,
                cluster.admin.drainBroker(Event.SUBJECT),
                operation -> operation.getState() == OperationState.DONE);
        return () -> Answers.await(cluster.admin.setBrokerCordon(Event.SUBJECT, false));
    }),
    MAINTENANCE(Kind.ONE_NODE, Event::maintenance),
    HOT_PARTITION(Kind.ONE_NODE, Event::heatOnePartition),
    RESTART_RUN(Kind.NODE_BY_NODE, cluster -> {
        cluster.restartAll(Cluster.TIMEOUT);
        return () -> {};
    }),
    KILL(Kind.UNPLANNED, cluster -> stop(cluster, Muster::kill)),
    /** A voter starts once without its volume, and the blank directory takes its seat. */
    LATE_MOUNT(Kind.UNPLANNED, cluster -> {
        cluster.restartOn("blank", Event.SUBJECT);
        return () -> cluster.restartOn(Cluster.VOLUME, Event.SUBJECT);
    }),
    RESTART_ALL(Kind.UNPLANNED, cluster -> {
        cluster.stop(Muster::close, 1, 2, 3);
        cluster.start(1, 2, 3);
        return () -> {};
    }),
    /** No voter reaches another until all leases have expired. Nobody is fenced. */
    QUORUM_GAP(Kind.ONE_OWNER, OneOwner::cutQuorum),
    /** Node 1 is the only voter, and restarts in order. */
    VOTER_RESTART(Kind.ONE_OWNER, cluster -> {
        cluster.stop(Muster::close, 1);
        cluster.start(1);
        return () -> {};
    }),
    CANCELLED_DRAIN(Kind.ONE_OWNER, cluster -> {
        OneOwner.cancelDrain(cluster);
        return () -> Answers.await(cluster.admin.setBrokerCordon(Event.SUBJECT, false));
    }),
    /** Each node in turn is drained while its applications run a guarded action inside {@code lead}. */
    DRAIN_DURING_LEAD(Kind.ONE_OWNER, cluster -> {
        List.of(1, 2, 3).forEach(node -> drainDuringLead(cluster, node));
        return () -> {};
    }),
    /** Each declared resource is deleted and created again. */
    RECREATION(Kind.ONE_OWNER, cluster -> {
        OneOwner.recreate(cluster);
        return () -> {};
    }),
    /** Each resource is paused and resumed, and grows meanwhile if that needs no consent. */
    GROWTH(Kind.ONE_OWNER, cluster -> {
        OneOwner.grow(cluster);
        return () -> {};
    }),
    /** With the session timeout of the production checklist. No ownership may end. */
    BUSY_JVM(Kind.NODE_BY_NODE, JvmFaults::overload),
    /** Runs in a JVM of its own, which is stopped for longer than the session timeout. */
    PAUSE(Kind.UNPLANNED, JvmFaults::pause);

    static final int SUBJECT = 2;

    /** Each kind promises what the earlier ones do. */
    enum Kind {
        /** The event completes, and no acknowledged write is lost. */
        UNPLANNED,
        /** No action overlaps its successor. */
        ONE_OWNER,
        /** No work is repeated. */
        NODE_BY_NODE,
        /** The partitions that stay are not disturbed. */
        ONE_NODE,
        /** The cluster becomes even without interrupting the application. */
        BALANCING
    }

    private final Kind kind;
    private final Function<Cluster, Runnable> action;

    Event(Kind kind, Function<Cluster, Runnable> action) {
        this.kind = kind;
        this.action = action;
    }

    boolean needsOwnJvm() {
        return this == FIRST_START || this == PAUSE;
    }

    /** True if it leaves every owner healthy and in service. */
    boolean onlyRebalances() {
        return this == JOIN || this == HOT_PARTITION;
    }

    /** True if the applications begin anew with other partitions, and so cannot be compared with their earlier state. */
    boolean changesResources() {
        return this == RECREATION || this == GROWTH;
    }

    int voters() {
        return this == FIRST_START || this == VOTER_RESTART ? 1 : 3;
    }

    boolean promises(Kind promise) {
        return kind.compareTo(promise) >= 0;
    }

    /** Returns what undoes the event. */
    Runnable happen(Cluster cluster) {
        return action.apply(cluster);
    }

    private static Runnable stop(Cluster cluster, Consumer<Muster> how) {
        cluster.stop(how, SUBJECT);
        return () -> cluster.start(SUBJECT);
    }

    private static void drainDuringLead(Cluster cluster, int node) {
        CountDownLatch acting = new CountDownLatch(1);
        cluster.applications.forEach(row -> LongWork.setPaused(cluster, row, true));
        Cluster.await(
                "all partitions are paused",
                () -> cluster.applications.stream()
                        .allMatch(row -> row.ledger.owners().isEmpty()));
        cluster.applications.forEach(row -> row.ledger.actInNextLead(node, () -> {
            acting.countDown();
            // The next owner of a token-fenced partition waits only until the release timeout.
            Node.work(row instanceof FencedConsumer ? 500 : 8_000);
        }));
        cluster.applications.forEach(row -> LongWork.setPaused(cluster, row, false));
        Cluster.await("an action runs inside lead", () -> acting.getCount() == 0);
        awaitProgress(
                cluster, cluster.admin.drainBroker(node), operation -> operation.getState() == OperationState.DONE);
        cluster.applications.forEach(row -> row.ledger.actInNextLead(node, null));
        Answers.await(cluster.admin.setBrokerCordon(node, false));
        Cluster.await("the shares are even", () -> cluster.applications.stream().allMatch(cluster::isEven));
    }

    private static void leave(Muster member) {
        LeaveResult result = member.leave(Cluster.TIMEOUT);
        Cluster.require(result.equals(new LeaveResult(true, List.of())), "the leave ended with " + result);
    }

    /** One partition becomes as heavy as all that its node leads, so the node must give up at least a third of them. */
    private static Runnable heatOnePartition(Cluster cluster) {
        Ledger ledger = cluster.applications.get(0).ledger;
        Ownership hot = ledger.owners().values().stream()
                .filter(owner -> owner.nodeId() == SUBJECT)
                .findFirst()
                .orElseThrow();
        Supplier<Long> led = () -> cluster.applications.stream()
                .flatMap(application -> application.ledger.owners().values().stream())
                .filter(owner -> owner.nodeId() == SUBJECT)
                .count();
        long before = led.get();
        hot.reportLoad(before);
        Cluster.await("the node has given up a third of its partitions", () -> led.get() <= before * 2 / 3);
        return () -> hot.reportLoad(1);
    }

    private static Runnable maintenance(Cluster cluster) {
        StartOperationRequest request = StartOperationRequest.newBuilder()
                .setKind(OperationKind.MAINTENANCE)
                .addBrokers(SUBJECT)
                .setDurationMs(600_000)
                .build();
        long id = awaitProgress(
                cluster,
                cluster.admin.startOperation(request),
                operation -> operation.getDone() + operation.getStaying() >= operation.getTotal());
        return () -> Answers.await(cluster.admin.changeOperation(ChangeOperationRequest.newBuilder()
                .setId(id)
                .setAction(OperationAction.CANCEL)
                .build()));
    }

    private static long awaitProgress(
            Cluster cluster, CompletionStage<OperationReply> started, Predicate<OperationInfo> isDone) {
        long id = Answers.await(started).getOperation().getId();
        ListOperationsRequest request =
                ListOperationsRequest.newBuilder().setId(id).build();
        Supplier<OperationInfo> operation =
                () -> Answers.await(cluster.admin.listOperations(request)).getOperations(0);
        Cluster.await("the operation has moved all partitions", () -> isDone.test(operation.get()));
        return id;
    }
}
