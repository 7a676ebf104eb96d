package io.muster.it.matrix;

import static io.muster.it.matrix.Application.stateless;
import static io.muster.it.matrix.Node.work;

import io.muster.Workloads;
import io.muster.agent.Ownership;
import io.muster.agent.Workload;
import io.muster.client.Answers;
import io.muster.client.ResourceSpec;
import io.muster.it.matrix.Incident.Plot;
import io.muster.rpc.v1.AlterResourceRequest;
import io.muster.rpc.v1.MovePartitionRequest;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.Executors;
import java.util.function.Consumer;

/** The rows whose work outlasts every timeout. Each planned event would take minutes if they shared the cluster of the others. */
final class LongWork {
    private static final long JOB_MS = 20_000;
    private static final long CALLBACK_MS = 7_000;

    private LongWork() {}

    /** @param replicas 1 if the event takes the replicas from one of the two brokers */
    static Plot during(int replicas, Consumer<Cluster> event) {
        ResourceSpec spec = ResourceSpec.of(3, replicas);
        Application slowRelease = stateless(
                "release-7s",
                spec,
                (node, ledger) -> ownership -> () -> ledger.during(ownership, () -> work(CALLBACK_MS)));
        return new Plot(List.of(job(spec), slowRelease, slowBeforeRelease(spec)), 2, LongWork::awaitSubject, event);
    }

    static void awaitSubject(Cluster cluster) {
        Cluster.await(
                "the subject leads in each row",
                () -> cluster.applications.stream()
                        .allMatch(row -> cluster.leaderships(row).get(0) > 0));
        Cluster.idle(Duration.ofSeconds(1));
    }

    private static Application job(ResourceSpec spec) {
        return new Application("job-20s", spec) {
            @Override
            Workload startOn(Node node) {
                return recorded(Workloads.periodic(
                        node.own(Executors.newScheduledThreadPool(spec.partitions())),
                        Duration.ofMillis(1),
                        ownership -> ledger.guarded(ownership, () -> work(JOB_MS))));
            }
        };
    }

    private static Application slowBeforeRelease(ResourceSpec spec) {
        return new Application("before-release-7s", spec) {
            @Override
            Workload startOn(Node node) {
                return new Workload() {
                    @Override
                    public void lead(Ownership ownership) {
                        ledger.led(ownership);
                    }

                    @Override
                    public void beforeRelease(Ownership ownership, Duration timeLeft) throws Exception {
                        ledger.during(ownership, () -> work(CALLBACK_MS));
                    }

                    @Override
                    public void release(Ownership ownership, Duration timeLeft) {}
                };
            }
        };
    }

    /** An operator moves each partition of the subject to the other broker. */
    static void move(Cluster cluster) {
        List<Ownership> moved = cluster.applications.stream()
                .flatMap(row -> row.ledger.owners().values().stream())
                .filter(owner -> owner.nodeId() == Event.SUBJECT)
                .toList();
        for (Ownership owner : moved) {
            Answers.await(cluster.admin.movePartition(MovePartitionRequest.newBuilder()
                    .setResource(owner.partition().resource())
                    .setPartition(owner.partition().number())
                    .setTo(Event.SUBJECT + 1)
                    .build()));
        }
        Cluster.await("the partitions are revoked", () -> moved.stream().noneMatch(Ownership::isValid));
    }

    /** An operator pauses each resource, and resumes it at once. */
    static void pause(Cluster cluster) {
        for (Application row : cluster.applications) {
            setPaused(cluster, row, true);
            Cluster.await(row.name + " is revoked", () -> row.ledger.owners().isEmpty());
            setPaused(cluster, row, false);
        }
    }

    static void setPaused(Cluster cluster, Application row, boolean isPaused) {
        Answers.await(cluster.admin.alterResource(AlterResourceRequest.newBuilder()
                .setName(row.name)
                .setPaused(isPaused)
                .build()));
    }
}
