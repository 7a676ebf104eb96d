package io.muster.testkit.sim.run;

import static io.muster.testkit.sim.run.OracleSimulationTest.heartbeats;

import io.muster.controller.decide.Command;
import io.muster.controller.decide.Decision;
import io.muster.controller.decide.DecisionContext;
import io.muster.controller.decide.handover.ElectLeader;
import io.muster.controller.decide.handover.GrantLeaderless;
import io.muster.controller.loop.DecisionMaker;
import io.muster.metadata.image.MetadataImage;
import io.muster.metadata.image.PartitionState;
import io.muster.rpc.v1.CopyReport;
import io.muster.rpc.v1.ElectLeaderRequest;
import io.muster.rpc.v1.Heartbeat;
import io.muster.testkit.sim.nemesis.FaultKind;
import io.muster.testkit.sim.node.ClusterShape;
import io.muster.testkit.sim.node.PlantedBugs;
import io.muster.testkit.sim.rounds.Mix;
import io.muster.testkit.sim.rounds.OperatorCommand;
import io.muster.testkit.sim.rounds.SimPlan;
import io.muster.testkit.sim.work.SimFeature;
import java.util.EnumSet;
import java.util.Set;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** The data oracle finds each way in which "no data is visible" can be taken for "there is no data". */
@Tag("simulator-4")
class MissingDataSimulationTest {
    private static final String STALE = "22: a stale copy is elected";

    private static Set<SimFeature> store(SimFeature... more) {
        Set<SimFeature> features = EnumSet.of(SimFeature.DATA_IDS, more);
        features.add(SimFeature.STORED_PARTITIONS);
        return features;
    }

    @Test
    void theFirstWriteIsNotRecorded() {
        assertCaught(
                STALE,
                Mix.of(store(SimFeature.REPLICATED), Set.of(FaultKind.UNSEEN_FILES), Set.of()),
                heartbeats(Heartbeat.Builder::clearWritten));
    }

    @Test
    void aStaleReplicaIsPreferredToOneWithoutItsFiles() {
        assertCaught(
                STALE,
                Mix.of(store(SimFeature.REPLICATED), Set.of(FaultKind.UNSEEN_FILES), Set.of()),
                electsWithoutFiles());
    }

    @Test
    void aCompleteListCountsAsAPartialOne() {
        assertCaught(
                STALE,
                Mix.of(store(SimFeature.DURABLE), Set.of(FaultKind.UNSEEN_FILES), Set.of()),
                heartbeats(heartbeat -> heartbeat
                        .getCopiesBuilder()
                        .getReportsBuilderList()
                        .forEach(CopyReport.Builder::clearVanished)));
    }

    @Test
    void aForgottenResourceIsCreatedAgain() {
        assertCaught(
                "22: .* starts empty",
                Mix.of(
                        store(SimFeature.DURABLE, SimFeature.REPLICATED),
                        Set.of(FaultKind.RESTORE),
                        Set.of(OperatorCommand.CREATE, OperatorCommand.GROW)),
                heartbeats(heartbeat -> heartbeat.getCopiesBuilder().getReportsBuilderList().stream()
                        .filter(report -> !report.getResource().isEmpty())
                        .forEach(report -> report.setPresence(CopyReport.Presence.WITHDRAWN))));
    }

    @Test
    void aBrokerWithoutADataDirectoryJoinsAnEmptyLog() {
        assertCaught(
                "22: broker . prepares",
                Mix.of(Set.of(SimFeature.DURABLE), Set.of(FaultKind.REFORMAT), Set.of()),
                new PlantedBugs() {
                    @Override
                    public boolean remembersLog() {
                        return false;
                    }
                });
    }

    /** Holds an unclean election that nobody has asked for, once a partition waits for files. */
    private static PlantedBugs electsWithoutFiles() {
        return new PlantedBugs() {
            @Override
            public DecisionMaker maker() {
                return new DecisionMaker() {
                    @Override
                    public <R> Decision<R> decide(Command<R> command, MetadataImage image, DecisionContext context) {
                        Decision<R> honest = command.decide(image, context);
                        return IntStream.range(0, image.tableSize())
                                .filter(slot -> command instanceof GrantLeaderless && image.isUsed(slot))
                                .mapToObj(image::partitionAt)
                                .filter(state ->
                                        state.missingMask() != 0 && state.readyCount() == 0 && !state.isHandingOver())
                                .findFirst()
                                .map(state -> elect(state).decide(image, context))
                                .map(wrong -> new Decision<>(wrong.cause(), wrong.records(), honest.reply()))
                                .orElse(honest);
                    }
                };
            }
        };
    }

    private static ElectLeader elect(PartitionState state) {
        return new ElectLeader(ElectLeaderRequest.newBuilder()
                .setResource(state.resource().name())
                .setPartition(state.partition())
                .setUnclean(true)
                .build());
    }

    private static void assertCaught(String message, Mix mix, PlantedBugs bug) {
        OracleSimulationTest.assertCaught(
                message,
                (seed, bugs) -> new Simulation(
                                new SimPlan(new ClusterShape(seed, 3, 5, false, 500, 10_000), mix, 5000, 2000),
                                bugs,
                                null,
                                null)
                        .run(3),
                bug);
    }
}
