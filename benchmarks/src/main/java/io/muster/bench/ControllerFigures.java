package io.muster.bench;

import io.muster.controller.decide.Command;
import io.muster.controller.decide.handover.ChangeReadySets;
import io.muster.controller.decide.membership.FenceBroker;
import io.muster.controller.decide.membership.RegisterBroker;
import io.muster.controller.decide.membership.UnfenceBroker;
import io.muster.controller.decide.resource.CreateResource;
import io.muster.controller.decide.resource.DeleteResource;
import io.muster.log.v1.CauseKind;
import io.muster.log.v1.Record;
import io.muster.log.v1.StateKind;
import io.muster.metadata.image.MetadataImage;
import io.muster.metadata.image.PartitionState;
import io.muster.metadata.image.resource.Resource;
import io.muster.rpc.v1.CreateResourceRequest;
import io.muster.rpc.v1.DeleteResourceRequest;
import io.muster.rpc.v1.EvictedReplica;
import io.muster.rpc.v1.ReadyChange;
import io.muster.rpc.v1.Registration;
import java.util.Arrays;
import java.util.List;
import java.util.stream.IntStream;

/**
 * The large changes of DESIGN.md section 8 from the command to its commit on a quorum of three in this JVM: fences, evictions, a creation,
 * registrations. A change is done when it is committed and applied where it was decided.
 */
public final class ControllerFigures {
    private static final int BROKERS = 30;
    private static final int REPLICAS = 3;
    private static final String RESOURCE = "orders";

    private final ControllerCommitter quorum;
    private int incarnations;

    private ControllerFigures(ControllerCommitter quorum) {
        this.quorum = quorum;
    }

    /** Arguments: the number of measured rounds (default 7). */
    public static void main(String[] args) {
        Quiet.logs();
        int rounds = args.length > 0 ? Integer.parseInt(args[0]) : 7;
        System.out.println("| command to commit, quorum of three | min | median | max |");
        System.out.println("|---|---|---|---|");
        try (TemporaryDirectory directory = TemporaryDirectory.create("muster-bench-controller");
                ControllerCommitter quorum = new ControllerCommitter(directory.path())) {
            ControllerFigures figures = new ControllerFigures(quorum);
            figures.brokers();
            for (int led : new int[] {10_000, 50_000}) {
                print(
                        String.format("fence a broker that leads %,d partitions × %d", led, REPLICAS),
                        figures.fences(led, rounds));
            }
            print("evict a follower of 10,000 partitions × 3", figures.evictions(10_000, rounds));
            print("create 50,000 partitions × 3", figures.creations(50_000, rounds));
        }
        double[] perSecond = registrationsPerSecond(1_000, 3);
        System.out.printf(
                "%n| one after the other | min | median | max |%n|---|---|---|---|%n"
                        + "| register 1,000 brokers | %,.0f/s | %,.0f/s | %,.0f/s |%n",
                perSecond[0], Latencies.median(perSecond), perSecond[perSecond.length - 1]);
        System.exit(0);
    }

    private void brokers() {
        for (int id = 1; id <= BROKERS; id++) {
            join(id);
        }
    }

    /** A new process of the broker registers and is unfenced; the last one has stopped. */
    private long join(int id) {
        quorum.image()
                .broker(id)
                .ifPresent(last -> quorum.run(
                        new FenceBroker(id, last.epoch(), CauseKind.GRACEFUL_STOP, "its next process comes")));
        Registration process = SampleCluster.registering(id).toBuilder()
                .setIncarnation("incarnation-" + incarnations++)
                .build();
        long epoch = quorum.run(new RegisterBroker(process, false));
        quorum.run(new UnfenceBroker(id, epoch, "it is ready"));
        return epoch;
    }

    /** Milliseconds of each round; as many rounds before them warm up. */
    private double[] fences(int led, int rounds) {
        double[] tookMs = new double[rounds];
        for (int i = -rounds; i < rounds; i++) {
            long epoch = join(1);
            quorum.run(new WriteFacts(image -> List.of(SampleCluster.resource(RESOURCE, image, led, REPLICAS, 1))));
            // moves the work as a session timeout does, but does not count as flapping
            double ms = timeMs(new FenceBroker(1, epoch, CauseKind.GRACEFUL_STOP, "measured"));
            if (quorum.image().work(1).leaders() != 0 || quorum.image().sets().leaderlessCount() != 0) {
                throw new IllegalStateException("the fence did not move the work");
            }
            if (i >= 0) {
                tookMs[i] = ms;
            }
            delete();
        }
        join(1);
        return tookMs;
    }

    /** One leader evicts one follower from each of its partitions. */
    private double[] evictions(int partitions, int rounds) {
        double[] tookMs = new double[rounds];
        for (int i = -rounds; i < rounds; i++) {
            quorum.run(new WriteFacts(image -> {
                Record.Builder record = SampleCluster.resource(RESOURCE, image, partitions, REPLICAS, 1).toBuilder();
                record.getResourceBuilder()
                        .setStateKind(StateKind.STATE_DURABLE)
                        .getFailuresBuilder()
                        .setReplicated(true)
                        .setMinReady(2);
                return List.of(record.build());
            }));
            MetadataImage image = quorum.image();
            Resource resource = image.resource(RESOURCE).orElseThrow();
            List<ReadyChange> changes = IntStream.range(0, partitions)
                    .mapToObj(p -> eviction(image.partitionAt(resource.slotOf(p))))
                    .toList();
            double ms =
                    timeMs(new ChangeReadySets(1, image.broker(1).orElseThrow().epoch(), changes));
            if (image.sets().underReplicatedCount() != 0
                    || quorum.image().sets().underReplicatedCount() != partitions) {
                throw new IllegalStateException("the followers were not evicted");
            }
            if (i >= 0) {
                tookMs[i] = ms;
            }
            delete();
        }
        return tookMs;
    }

    private static ReadyChange eviction(PartitionState state) {
        return ReadyChange.newBuilder()
                .setResourceId(state.resource().id())
                .setPartition(state.partition())
                .setLeaderEpoch(state.leaderEpoch())
                .setVersion(state.version())
                .addEvicted(EvictedReplica.newBuilder()
                        .setBrokerId(state.replica(1))
                        .setReason("it lags"))
                .build();
    }

    private double[] creations(int partitions, int rounds) {
        CreateResource create = new CreateResource(CreateResourceRequest.newBuilder()
                .setName(RESOURCE)
                .setPartitions(partitions)
                .setReplicas(REPLICAS)
                .build());
        double[] tookMs = new double[rounds];
        for (int i = -rounds; i < rounds; i++) {
            double ms = timeMs(create);
            if (i >= 0) {
                tookMs[i] = ms;
            }
            delete();
        }
        return tookMs;
    }

    /** Ascending; each on a new quorum, after one that warms up. */
    private static double[] registrationsPerSecond(int brokers, int rounds) {
        double[] perSecond = new double[rounds];
        for (int i = -1; i < rounds; i++) {
            try (TemporaryDirectory directory = TemporaryDirectory.create("muster-bench-controller");
                    ControllerCommitter quorum = new ControllerCommitter(directory.path())) {
                long startNs = System.nanoTime();
                for (int id = 1; id <= brokers; id++) {
                    quorum.run(new RegisterBroker(SampleCluster.registering(id), false));
                }
                if (i >= 0) {
                    perSecond[i] = brokers / ((System.nanoTime() - startNs) / 1e9);
                }
            }
        }
        Arrays.sort(perSecond);
        return perSecond;
    }

    private void delete() {
        quorum.run(new DeleteResource(
                DeleteResourceRequest.newBuilder().setName(RESOURCE).build()));
    }

    private double timeMs(Command<?> command) {
        long startNs = System.nanoTime();
        quorum.run(command);
        return (System.nanoTime() - startNs) / 1e6;
    }

    private static void print(String what, double[] tookMs) {
        double[] sorted = tookMs.clone();
        Arrays.sort(sorted);
        System.out.printf(
                "| %s | %.1f ms | %.1f ms | %.1f ms |%n",
                what, sorted[0], Latencies.median(sorted), sorted[sorted.length - 1]);
    }
}
