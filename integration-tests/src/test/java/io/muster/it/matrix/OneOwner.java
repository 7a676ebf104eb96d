package io.muster.it.matrix;

import static io.muster.it.matrix.Application.stateless;
import static io.muster.it.matrix.Node.work;

import io.muster.agent.Ownership;
import io.muster.client.Answers;
import io.muster.client.ResourceSpec;
import io.muster.error.ErrorCode;
import io.muster.error.MusterException;
import io.muster.it.matrix.Incident.Plot;
import io.muster.log.v1.OwnershipMode;
import io.muster.log.v1.StateKind;
import io.muster.rpc.v1.ChangeOperationRequest;
import io.muster.rpc.v1.OperationAction;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletionStage;
import java.util.function.Consumer;
import java.util.function.Supplier;

/** The events that close an ownership during long work, and are no ordinary hand-over. */
final class OneOwner {
    private static final long ACTION_MS = 20_000;
    private static final ResourceSpec SPEC = ResourceSpec.of(3, 1);

    private OneOwner() {}

    static Plot during(Consumer<Cluster> event) {
        Plot longWork = LongWork.during(SPEC.replicas(), event);
        List<Application> rows = new ArrayList<>(longWork.applications());
        rows.add(stateless("action-20s", SPEC, (node, ledger) -> ownership -> {
            var unused = node.repeat(0, 1, () -> ledger.guarded(ownership, () -> work(ACTION_MS)));
            return () -> {};
        }));
        return new Plot(rows, longWork.brokers(), longWork.before(), event);
    }

    static Plot drainDuringLead() {
        Application row = stateless("lead-20s", SPEC, (node, ledger) -> ownership -> {
            if (node.id == Event.SUBJECT) {
                ledger.guarded(ownership, () -> work(ACTION_MS));
            }
            return () -> {};
        });
        return new Plot(List.of(row), 2, LongWork::awaitSubject, Event.DRAIN::happen);
    }

    static Runnable cutQuorum(Cluster cluster) {
        cluster.nodes().forEach(node -> node.muster().cutOff(true));
        Cluster.idle(Duration.ofMillis(3_500));
        cluster.nodes().forEach(node -> node.muster().cutOff(false));
        return () -> {};
    }

    static void cancelDrain(Cluster cluster) {
        List<Ownership> drained = cluster.applications.stream()
                .flatMap(row -> row.ledger.owners().values().stream())
                .filter(owner -> owner.nodeId() == Event.SUBJECT)
                .toList();
        long id = Answers.await(cluster.admin.drainBroker(Event.SUBJECT))
                .getOperation()
                .getId();
        Cluster.await("the partitions are revoked", () -> drained.stream().noneMatch(Ownership::isValid));
        Answers.await(cluster.admin.changeOperation(ChangeOperationRequest.newBuilder()
                .setId(id)
                .setAction(OperationAction.CANCEL)
                .build()));
    }

    static void recreate(Cluster cluster) {
        List<Application> rows =
                cluster.applications.stream().filter(Application::canBeDeleted).toList();
        for (Application row : rows) {
            Map<Integer, Ownership> before = row.ledger.owners();
            cluster.admin.deleteResource(row.name);
            Cluster.await(
                    row.name + " is revoked", () -> before.values().stream().noneMatch(Ownership::isValid));
        }
        rows.forEach(row -> awaitOwners(() -> cluster.admin.ensureResource(row.name, row.spec)));
    }

    static void grow(Cluster cluster) {
        cluster.applications.forEach(row -> LongWork.setPaused(cluster, row, true));
        for (Application row : cluster.applications) {
            if (row.spec.partitions() > 1
                    && row.spec.stateKind() == StateKind.STATE_NONE
                    && row.spec.ownership() == OwnershipMode.LEASED) {
                awaitOwners(() -> cluster.admin.growResource(row.name, row.spec.partitions() + 1));
            }
            LongWork.setPaused(cluster, row, false);
        }
    }

    /** The work may outlast the timeout of one call. */
    private static void awaitOwners(Supplier<CompletionStage<?>> call) {
        Cluster.await("the owners have released the resource", () -> {
            try {
                Answers.await(call.get());
                return true;
            } catch (MusterException e) {
                if (e.code() != ErrorCode.OVERLOADED) {
                    throw e;
                }
                return false;
            }
        });
    }
}
