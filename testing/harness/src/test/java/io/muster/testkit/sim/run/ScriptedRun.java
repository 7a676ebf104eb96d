package io.muster.testkit.sim.run;

import static io.muster.testkit.sim.run.GroundTruth.SECOND;
import static org.assertj.core.api.Assertions.assertThat;

import com.google.protobuf.Message;
import io.muster.controller.decide.handover.ReassignPartition;
import io.muster.controller.decide.request.AdminChange;
import io.muster.controller.decide.request.AdminCommand;
import io.muster.log.v1.FailurePolicy;
import io.muster.log.v1.OwnershipMode;
import io.muster.log.v1.StateKind;
import io.muster.metadata.image.Generation;
import io.muster.metadata.image.MetadataImage;
import io.muster.metadata.image.PartitionState;
import io.muster.rpc.v1.ChangeOptions;
import io.muster.rpc.v1.ChangeReply;
import io.muster.rpc.v1.ReassignPartitionRequest;
import io.muster.testkit.sim.node.ClusterShape;
import io.muster.testkit.sim.node.PlantedBugs;
import io.muster.testkit.sim.node.SimCluster;
import io.muster.testkit.sim.rounds.Mix;
import io.muster.testkit.sim.rounds.Operator;
import io.muster.testkit.sim.rounds.Rounds;
import io.muster.testkit.sim.rounds.SimPlan;
import io.muster.testkit.sim.rounds.SimSetup;
import io.muster.testkit.sim.rounds.SimulationResult;
import io.muster.testkit.sim.work.SimFeature;
import java.time.Duration;
import java.util.List;
import java.util.Objects;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.function.BooleanSupplier;
import java.util.function.Consumer;

/** One round on voters 1 to 3 and brokers 4 to 7, whose faults and requests are those of a script. The usual checks follow. */
final class ScriptedRun extends Rounds {
    private final Consumer<ScriptedRun> script;
    private final ElectionOracle elections;
    private boolean hasRun;
    private int requests;

    private ScriptedRun(long seed, Set<SimFeature> features, Consumer<ScriptedRun> script) {
        super(
                new SimPlan(
                        new ClusterShape(seed, 3, 4, false, 500, 300_000),
                        Mix.of(features, Set.of(), Set.of()),
                        5000,
                        2000),
                PlantedBugs.NONE,
                null,
                null);
        this.script = script;
        this.elections = new ElectionOracle(cluster);
    }

    static SimulationResult of(long seed, Set<SimFeature> features, Consumer<ScriptedRun> script) {
        ScriptedRun run = new ScriptedRun(seed, features, script);
        return run.run(Duration.ofHours(1), () -> !run.hasRun);
    }

    @Override
    protected void faultsStarted() {
        hasRun = true;
        script.accept(this);
    }

    @Override
    protected void awaitSettled(long deadlineNs) {
        elections.awaitSettled(deadlineNs);
    }

    SimCluster cluster() {
        return cluster;
    }

    Operator operator() {
        return operator;
    }

    MetadataImage image() {
        return cluster.invariants().image();
    }

    PartitionState partition(String resource) {
        return image().partitionAt(image().resource(resource).orElseThrow().slotOf(0));
    }

    void pass(int seconds) {
        cluster.runFor(seconds * SECOND);
    }

    void await(String what, BooleanSupplier condition) {
        for (int ms = 0; ms < 600_000 && !condition.getAsBoolean(); ms++) {
            cluster.runFor(SECOND / 1000);
        }
        assertThat(condition.getAsBoolean()).as(what).isTrue();
    }

    /** Creates a resource, and lets its owners write. */
    void create(String name, int partitions, int replicas, StateKind state, FailurePolicy failures) {
        operator.resources()
                .create(new SimSetup.Work(name, partitions, replicas, state, OwnershipMode.LEASED, failures));
        pass(20);
    }

    void createDurable(String name, int partitions, int replicas) {
        create(name, partitions, replicas, StateKind.STATE_DURABLE, FailurePolicy.getDefaultInstance());
    }

    /** Returns when the command is committed. */
    <R extends Message> void order(AdminCommand<R> command, Class<R> reply) {
        CompletableFuture<R> answer = send(command, reply);
        await("the answer to " + command, answer::isDone);
        answer.join();
    }

    <R extends Message> CompletableFuture<R> send(AdminCommand<R> command, Class<R> reply) {
        ChangeOptions options =
                ChangeOptions.newBuilder().setRequestId("script-" + ++requests).build();
        return Objects.requireNonNull(cluster.controller())
                .unit()
                .submit(new AdminChange<>(command, options, reply))
                .toCompletableFuture();
    }

    void reassign(String resource, Integer... brokers) {
        order(
                new ReassignPartition(ReassignPartitionRequest.newBuilder()
                        .setResource(resource)
                        .addAllReplicas(List.of(brokers))
                        .build()),
                ChangeReply.class);
    }

    void restart(int broker, String version) {
        cluster.kill(broker);
        cluster.node(broker).setVersion(version);
        cluster.start(broker);
    }

    void restore(MetadataImage backup) {
        cluster.loseQuorum();
        pass(10);
        cluster.beginGeneration(Generation.ofBackup(backup));
        await("a controller", () -> cluster.controller() != null);
    }
}
