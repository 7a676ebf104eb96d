package io.muster.testkit.sim.run;

import static io.muster.testkit.sim.nemesis.FaultKind.*;
import static io.muster.testkit.sim.rounds.OperatorCommand.*;
import static io.muster.testkit.sim.work.SimFeature.*;
import static org.assertj.core.api.Assertions.assertThat;

import io.muster.Candidacy;
import io.muster.agent.Ownership;
import io.muster.agent.Partition;
import io.muster.agent.Workload;
import io.muster.agent.core.port.Callback;
import io.muster.controller.decide.operation.StartOperation;
import io.muster.controller.decide.resource.CreateResource;
import io.muster.log.v1.FailurePolicy;
import io.muster.log.v1.OperationKind;
import io.muster.log.v1.OwnershipMode;
import io.muster.log.v1.StateKind;
import io.muster.metadata.image.MetadataImage;
import io.muster.rpc.v1.CreateResourceReply;
import io.muster.rpc.v1.CreateResourceRequest;
import io.muster.rpc.v1.OperationReply;
import io.muster.rpc.v1.StartOperationRequest;
import io.muster.testkit.invariant.Exemption;
import io.muster.testkit.sim.nemesis.FaultKind;
import io.muster.testkit.sim.node.ClusterShape;
import io.muster.testkit.sim.node.PlantedBugs;
import io.muster.testkit.sim.node.SimBroker;
import io.muster.testkit.sim.node.SimNode;
import io.muster.testkit.sim.node.SimSettings;
import io.muster.testkit.sim.rounds.Incident;
import io.muster.testkit.sim.rounds.Mix;
import io.muster.testkit.sim.rounds.OperatorCommand;
import io.muster.testkit.sim.rounds.Rounds;
import io.muster.testkit.sim.rounds.SimPlan;
import io.muster.testkit.sim.rounds.SimSetup;
import io.muster.testkit.sim.rounds.SimulationResult;
import io.muster.testkit.sim.work.SimApplication;
import io.muster.testkit.sim.work.SimData;
import io.muster.testkit.sim.work.SimFeature;
import io.muster.testkit.sim.work.SimHost;
import java.io.IOException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.Objects;
import java.util.Set;
import java.util.concurrent.TimeUnit;
import java.util.function.Consumer;
import java.util.function.LongFunction;
import java.util.stream.Collectors;
import java.util.stream.LongStream;
import java.util.stream.Stream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.MethodSource;

/** Each exemption that a thousand ordinary seeds hardly use has a run that needs it, and passes. Delete an exemption that no run needs. */
@Tag("simulator-3")
class ExemptionSimulationTest {
    private static final int SEEDS = 30;

    /** @param firstSeed the one that needed it last; a change of the product may make it a later one */
    private record Scene(Exemption exemption, long firstSeed, LongFunction<SimulationResult> run) {
        @Override
        public String toString() {
            return exemption.label();
        }
    }

    static Stream<Scene> scenes() {
        return Stream.of(
                new Scene(Exemption.RETRIED_BROKER, 1, script(ExemptionSimulationTest::aNewBrokerCannotPrepare)),
                new Scene(
                        Exemption.YIELDED_ELECTION,
                        1,
                        rehearsal(StateKind.STATE_NONE, ExemptionSimulationTest::yielding)),
                new Scene(Exemption.DEATHS_IN_LEAD, 1, script(ExemptionSimulationTest::ownersAreKilledInLead, PARKING)),
                new Scene(Exemption.AWAITED_REPLACEMENT, 1, script(ExemptionSimulationTest::aReplicaLosesItsCode)),
                new Scene(
                        Exemption.REFUSED_PREPARE,
                        1,
                        rehearsal(StateKind.STATE_DURABLE, ExemptionSimulationTest::refusing)),
                new Scene(
                        Exemption.UNMOVED_ELECTION,
                        1,
                        script(ExemptionSimulationTest::anotherRackEnters, ELECTIONS, RACKS, OPTIONAL_SINGLETONS)),
                new Scene(
                        Exemption.FOUND_COPY,
                        3,
                        mix(4, 1, DURABLE, DATA_IDS, STORED_PARTITIONS, RESTORE, SMALL_HEAPS, REASSIGN, DRAIN)),
                new Scene(
                        Exemption.FAULT_AFTER_REMOVAL,
                        1,
                        script(ExemptionSimulationTest::theRemainingDiskIsLost, DATA_IDS)),
                new Scene(
                        Exemption.UNFLUSHED_WRITE,
                        1,
                        script(
                                ExemptionSimulationTest::onlyAnAbsentFollowerHasFlushed,
                                REPLICATED,
                                DATA_IDS,
                                STORED_PARTITIONS)),
                new Scene(
                        Exemption.MISSING_FILE,
                        2,
                        mix(4, 1, REPLICATED, DATA_IDS, STORED_PARTITIONS, UNSEEN_FILES, UNFLUSHED_WRITES, RESTORE)),
                new Scene(
                        Exemption.ABSENT_SINCE_RESTORE,
                        1,
                        script(ExemptionSimulationTest::theNewestCopyIsAwayAtARestore, DATA_IDS, STORED_PARTITIONS)),
                new Scene(
                        Exemption.REMOVED_HOLDER,
                        1,
                        script(
                                ExemptionSimulationTest::theHolderOfAForgottenCopyIsRemoved,
                                DATA_IDS,
                                STORED_PARTITIONS)),
                new Scene(
                        Exemption.AWAITED_POSITION,
                        1,
                        mix(5, 0, REPLICATED, DATA_IDS, STORED_PARTITIONS, Incident.LOST_BROKERS, Incident.POWER_CUT)),
                new Scene(
                        Exemption.PARKED_ELECTION,
                        3,
                        script(ExemptionSimulationTest::killedOwnersReportLate, ELECTIONS, PARKING)));
    }

    @ParameterizedTest
    @MethodSource("scenes")
    void aRunNeedsIt(Scene scene) {
        assertThat(LongStream.range(scene.firstSeed, scene.firstSeed + SEEDS)
                        .anyMatch(seed -> scene.run.apply(seed).exemptions().containsKey(scene.exemption)))
                .as("one of %d seeds needs the exemption", SEEDS)
                .isTrue();
    }

    private static LongFunction<SimulationResult> script(Consumer<ScriptedRun> script, SimFeature... features) {
        return seed -> ScriptedRun.of(seed, Set.of(features), script);
    }

    private static void aNewBrokerCannotPrepare(ScriptedRun run) {
        run.createDurable("data", 10, 2);
        run.operator().orders().addBroker(1, id -> run.cluster().calls().failPrepare(id, () -> {}));
        run.pass(600);
    }

    private static void ownersAreKilledInLead(ScriptedRun run) {
        run.create("work", 1, 1, StateKind.STATE_NONE, FailurePolicy.getDefaultInstance());
        addBystander(run);
        Partition partition = SimData.name(run.partition("work"));
        for (int deaths = 0;
                deaths < 10 && !run.image().isParked(run.partition("work").slot());
                deaths++) {
            int owner = run.partition("work").leader();
            run.cluster().kill(owner);
            run.cluster()
                    .queue()
                    .after(4 * GroundTruth.SECOND, () -> run.cluster().start(owner));
            run.await(
                    "the next lead",
                    () -> run.image().isParked(run.partition("work").slot())
                            || run.cluster().nodes().stream()
                                    .map(SimNode::broker)
                                    .anyMatch(broker -> broker != null
                                            && broker.journal().of(partition).running() instanceof Callback.Lead));
        }
    }

    private static void aReplicaLosesItsCode(ScriptedRun run) {
        run.createDurable("extra", 1, 2);
        run.reassign("extra", 4, 5);
        run.pass(10);
        run.restart(5, "v2" + SimSettings.WITHOUT_SINGLE);
    }

    /** Brokers 4 and 6 share a rack. Broker 5 restarts without the singleton's code, and enters its name. */
    private static void anotherRackEnters(ScriptedRun run) {
        String name = SimSettings.JOBS.getFirst();
        run.operator().resources().ensureJobs(run.image());
        run.pass(5);
        run.operator().resources().setReplicas(run.partition(name).resource(), 2, true);
        run.pass(5);
        run.reassign(name, 4, 6);
        run.pass(5);
        run.restart(5, "v1");
        run.pass(10);
        broker(run, 5).candidate().enter(name);
        run.pass(5);
        run.reassign(name);
    }

    private static void theRemainingDiskIsLost(ScriptedRun run) {
        run.createDurable("data", 1, 2);
        run.operator().resources().setReplicas(run.partition("data").resource(), 1, true);
        run.await("the removal", () -> run.partition("data").replicaCount() == 1);
        run.cluster().replaceDisk(run.partition("data").replica(0));
    }

    private static void onlyAnAbsentFollowerHasFlushed(ScriptedRun run) {
        run.create(
                "log",
                1,
                3,
                StateKind.STATE_DURABLE,
                FailurePolicy.newBuilder().setReplicated(true).setMinReady(2).build());
        run.operator().runbook().stop(); // it would order an unclean election
        run.pass(120);
        int[] replicas = run.partition("log").replicas();
        run.cluster().kill(replicas[2]);
        run.await("the eviction", () -> !run.partition("log").isComplete(replicas[2]));
        for (int id : List.of(replicas[0], replicas[1])) {
            run.cluster().kill(id);
            run.cluster().data().loseTails(id, 20);
            run.cluster().start(id);
        }
        run.pass(330);
    }

    private static void theNewestCopyIsAwayAtARestore(ScriptedRun run) {
        run.createDurable("data", 1, 2);
        run.reassign("data", 4, 5);
        run.pass(20);
        MetadataImage backup = run.image();
        run.reassign("data", 7, 6);
        run.pass(20);
        run.cluster().kill(6);
        run.reassign("data", 7, 5);
        run.pass(20);
        run.cluster().kill(5);
        run.cluster().kill(7);
        run.restore(backup);
        run.cluster().start(6);
        run.pass(10); // the controller's wait for brokers is over, and the runbook has not chosen a copy yet
        run.reassign("data", 6, 4);
    }

    private static void theHolderOfAForgottenCopyIsRemoved(ScriptedRun run) {
        MetadataImage backup = run.image();
        run.createDurable("late", 1, 1);
        int holder = run.partition("late").leader();
        run.cluster().kill(holder);
        run.restore(backup);
        run.pass(20);
        var removal = run.send(
                new StartOperation(StartOperationRequest.newBuilder()
                        .setKind(OperationKind.REMOVE)
                        .addBrokers(holder)
                        .build()),
                OperationReply.class);
        run.order(
                new CreateResource(CreateResourceRequest.newBuilder()
                        .setName("late")
                        .setPartitions(1)
                        .setReplicas(1)
                        .setStateKind(StateKind.STATE_DURABLE)
                        .build()),
                CreateResourceReply.class);
        assertThat(removal).isCompleted();
    }

    /** The fault ends with the third death, which its broker reports when the next owner already leads. */
    private static void killedOwnersReportLate(ScriptedRun run) {
        String name = SimSettings.ELECTIONS.getFirst();
        addBystander(run);
        List.of(4, 5, 6, 7).forEach(id -> broker(run, id).candidate().enter(name));
        run.pass(10);
        List<Integer> dead = new ArrayList<>();
        run.cluster().calls().crashInLead(SimData.name(run.partition(name)), dead::add);
        SimBroker first = broker(run, run.partition(name).leader());
        first.candidate().leave(name);
        run.await("an owner that dies", () -> !dead.isEmpty());
        first.candidate().enter(name);
        for (int death = 0; death < 3; death++) {
            int index = death;
            run.await(
                    "a death",
                    () -> dead.size() > index
                            && !run.cluster().node(dead.get(index)).runs());
            if (death == 2) {
                run.cluster().calls().heal();
                run.await("the next owner", () -> run.partition(name).leader() == first.id());
            }
            run.cluster().start(dead.get(index));
        }
    }

    /** Only a small share of the partitions may be parked. These stay on their brokers. */
    private static void addBystander(ScriptedRun run) {
        run.createDurable("bystander", 4, 1);
    }

    private static SimBroker broker(ScriptedRun run, int id) {
        return Objects.requireNonNull(run.cluster().node(id).broker());
    }

    /** The generated application, with only these features, faults, commands and incidents. */
    private static LongFunction<SimulationResult> mix(int brokers, int minutes, Enum<?>... parts) {
        Mix mix = Mix.of(
                        among(parts, SimFeature.class).collect(Collectors.toSet()),
                        among(parts, FaultKind.class).collect(Collectors.toSet()),
                        among(parts, OperatorCommand.class).collect(Collectors.toSet()))
                .endingWith(among(parts, Incident.class).toList());
        return seed -> new Simulation(
                        new SimPlan(new ClusterShape(seed, 3, brokers, false, 500, 300_000), mix, 3000, 1000),
                        PlantedBugs.NONE,
                        null,
                        null)
                .run(minutes);
    }

    private static <E> Stream<E> among(Enum<?>[] parts, Class<E> type) {
        return Arrays.stream(parts).filter(type::isInstance).map(type::cast);
    }

    private static LongFunction<SimulationResult> rehearsal(StateKind state, SimApplication application) {
        List<SimSetup.Work> work = List.of(new SimSetup.Work("work", 4, 2, state, OwnershipMode.LEASED));
        return seed -> new Rounds(seed, new SimSetup(() -> application, 3, work, false), null).run(1);
    }

    /** Gives the election up after a few seconds, and enters again. */
    private static Workload yielding(SimHost host) {
        Candidacy[] entry = new Candidacy[1];
        var unused = host.scheduler()
                .scheduleAtFixedRate(
                        () -> {
                            if (entry[0] != null && entry[0].ownership().isPresent()) {
                                entry[0].close();
                                entry[0] = null;
                            } else if (entry[0] == null) {
                                entry[0] = host.elections().apply("turn", new Idle());
                            }
                        },
                        1,
                        7,
                        TimeUnit.SECONDS);
        return new Idle();
    }

    /** Cannot copy a partition from its leader. */
    private static Workload refusing(SimHost host) {
        return new Idle() {
            @Override
            public void prepare(Partition partition) throws IOException {
                if (host.routes()
                        .get()
                        .leaderOf(partition.resource(), partition.number())
                        .isPresent()) {
                    throw new IOException("the copy fails");
                }
            }
        };
    }

    private static class Idle implements Workload {
        @Override
        public void lead(Ownership ownership) {}

        @Override
        public void release(Ownership ownership, Duration timeLeft) {}
    }
}
