package io.muster.testkit.sim.run;

import static io.muster.testkit.sim.run.GroundTruth.SECOND;

import io.muster.log.v1.StateKind;
import io.muster.metadata.image.resource.Resource;
import io.muster.testkit.sim.nemesis.FaultKind;
import io.muster.testkit.sim.nemesis.Nemesis;
import io.muster.testkit.sim.node.SimCluster;
import io.muster.testkit.sim.rounds.Incident;
import io.muster.testkit.sim.rounds.Operator;
import io.muster.testkit.sim.work.CallFaults.Blocked;
import io.muster.testkit.sim.work.SimFeature;
import io.muster.testkit.sim.world.SimProcess;
import java.util.List;
import java.util.Objects;
import java.util.SplittableRandom;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.function.IntConsumer;
import java.util.stream.Stream;
import java.util.stream.StreamSupport;

/** The end of a run: the operators leave, incidents happen, and the {@link HealingOracle} watches. Not thread-safe. */
final class HealingTrial {
    private static final long REPLACEMENT_DELAY_MS = 10_000;
    private static final long SLOW_COPIES_NS = 30 * SECOND;
    private static final long PAUSE_NS = 4 * SECOND;

    private final SimCluster cluster;
    private final Nemesis nemesis;
    private final Operator operator;
    private final SplittableRandom random;

    HealingTrial(SimCluster cluster, Nemesis nemesis, Operator operator, SplittableRandom random) {
        this.cluster = cluster;
        this.nemesis = nemesis;
        this.operator = operator;
        this.random = random;
    }

    /** Injects the first possible incident, and in one of three runs the second too. */
    void run(List<Incident> candidates) {
        operator.replaceAfter(REPLACEMENT_DELAY_MS, random.nextBoolean() ? 8 : 100);
        operator.runbook().stop();
        cluster.runFor(SECOND);
        List<Incident> incidents = candidates.stream()
                .filter(this::isPossible)
                .limit(random.nextInt(3) == 0 ? 2 : 1)
                .toList();
        HealingOracle oracle = new HealingOracle(cluster, incidents, REPLACEMENT_DELAY_MS);
        for (Incident incident : incidents) {
            cluster.runFor(random.nextLong(3 * SECOND));
            cluster.trace(() -> "incident: " + incident);
            inject(incident);
        }
        cluster.runFor(incidents.stream()
                        .mapToInt(incident -> incident.lastsSeconds)
                        .max()
                        .orElse(0)
                * SECOND);
        oracle.awaitHealing();
    }

    private boolean isPossible(Incident incident) {
        boolean hasData = resources().anyMatch(resource -> resource.stateKind() == StateKind.STATE_DURABLE);
        return switch (incident.needs) {
            case NOTHING -> true;
            case DURABLE -> hasData;
            case DECLARED -> hasData && cluster.features().has(SimFeature.STORED_PARTITIONS);
            case REPLICATED -> resources().anyMatch(Resource::isReplicated);
        };
    }

    private Stream<Resource> resources() {
        return StreamSupport.stream(cluster.invariants().image().resources().spliterator(), false);
    }

    private void inject(Incident incident) {
        switch (incident) {
            case LOST_BROKERS -> nemesis.strikeForGood(FaultKind.LOST_BROKERS);
            case EMPTY_DISKS -> nemesis.strikeForGood(FaultKind.EMPTY_DISKS);
            case POWER_CUT -> nemesis.strikeForGood(FaultKind.POWER_CUT);
            case DEPENDENCY_OUTAGE -> nemesis.strikeForGood(FaultKind.DEPENDENCY_OUTAGE);
            case BROKEN_REPLICAS -> nemesis.strikeForGood(FaultKind.BROKEN_REPLICAS);
            case CRASH_IN_LEAD -> nemesis.strikeForGood(FaultKind.CRASH_IN_LEAD);
            case FULL_DISK -> nemesis.strikeForGood(FaultKind.FULL_DISK);
            case CORRUPT_REPLICA -> nemesis.strikeForGood(FaultKind.CORRUPT_REPLICA);
            case LAGGING_FOLLOWER -> nemesis.strikeForGood(FaultKind.LAGGING_FOLLOWER);
            case HUNG_GUARDED_ACTION -> nemesis.hangForGood(Blocked.GUARDED_ACTION);
            case HUNG_LEAD -> nemesis.hangForGood(Blocked.LEAD);
            case HUNG_RELEASE -> nemesis.hangForGood(Blocked.RELEASE);
            case HUNG_PREPARE -> nemesis.hangForGood(Blocked.PREPARE);
            case BAD_NEW_BROKER -> addBadBroker();
            case BROKEN_REPLICATION_LINK -> breakLink();
            case PAUSE_DURING_COPY -> {
                lose(anyBroker());
                slowCopies(this::pause);
            }
            case LATE_RETURN -> returnLate(anyBroker());
            case RAISED_MINIMUM -> raiseMinimum();
        }
    }

    private void addBadBroker() {
        int lost = anyBroker();
        operator.orders().addBroker(Integer.MAX_VALUE, id -> {
            if (random.nextBoolean()) {
                cluster.calls().failPrepare(id, () -> {});
            } else {
                cluster.calls().block(id, Blocked.PREPARE, () -> {});
            }
        });
        cluster.runFor(5 * SECOND);
        lose(lost);
    }

    private void breakLink() {
        if (random.nextBoolean()) {
            lose(anyBroker());
            cluster.runFor(4 * SECOND);
        }
        nemesis.strikeForGood(FaultKind.BROKEN_REPLICATION_LINK);
    }

    private void returnLate(int id) {
        lose(id);
        slowCopies(target -> cluster.start(id));
    }

    private void raiseMinimum() {
        slowCopies(target -> {});
        resources()
                .filter(Resource::isReplicated)
                .forEach(
                        resource -> operator.resources().setReplicas(resource, resource.replicationFactor() + 1, true));
    }

    /** Only new replicas are slow. {@code onFirstCopy} gets the target of the first one, two seconds into the copy. */
    private void slowCopies(IntConsumer onFirstCopy) {
        AtomicBoolean hasBegun = new AtomicBoolean();
        cluster.queue().after(SLOW_COPIES_NS, cluster.data().faults().slowCopies(target -> {
            if (!hasBegun.getAndSet(true)) {
                nemesis.count(FaultKind.SLOW_COPIES);
                cluster.queue().after(2 * SECOND, () -> onFirstCopy.accept(target));
            }
        }));
    }

    private void pause(int id) {
        SimProcess process = Objects.requireNonNull(cluster.node(id).machine().process());
        nemesis.count(FaultKind.PAUSE);
        process.pause();
        cluster.queue().after(PAUSE_NS, process::resume);
    }

    private int anyBroker() {
        List<Integer> brokers =
                cluster.nodeIds().stream().filter(cluster.shape()::isBroker).toList();
        return brokers.get(random.nextInt(brokers.size()));
    }

    private void lose(int id) {
        nemesis.count(FaultKind.KILL);
        cluster.kill(id);
    }
}
