package io.muster.testkit.sim.run;

import static org.assertj.core.api.Assertions.assertThat;

import io.muster.config.ControllerKeys;
import io.muster.config.Settings;
import io.muster.controller.forecast.Hindsight;
import io.muster.metadata.image.Applied;
import io.muster.metadata.image.MetadataImage;
import io.muster.metadata.log.HistoryReader;
import io.muster.metadata.log.memory.InMemoryMetadataLog;
import io.muster.rpc.v1.ReplayHistoryReply;
import io.muster.rpc.v1.ReplayHistoryRequest;
import io.muster.rpc.v1.SettingChange;
import io.muster.testkit.sim.nemesis.Nemesis;
import io.muster.testkit.sim.node.PlantedBugs;
import io.muster.testkit.sim.node.SimCluster;
import io.muster.testkit.sim.rounds.Operator;
import io.muster.testkit.sim.rounds.SimPlan;
import java.util.SplittableRandom;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Whatever happened to a cluster, its past can be replayed, and with the settings that were in force nothing differs. */
@Tag("simulator-4")
class HindsightSimulationTest {
    private static final long SECOND = 1_000_000_000;

    @ParameterizedTest
    @ValueSource(longs = {1, 2, 3, 4, 5, 6, 7, 8})
    void thePastOfACrowdOfFaultsIsReplayed(long seed) {
        SimCluster cluster = brokenFor(600, seed);
        Settings node = cluster.settings().common();
        long delayMs = node.get(ControllerKeys.REPLACEMENT_DELAY_MS);

        ReplayHistoryReply same = replay(cluster, node, ControllerKeys.REPLACEMENT_DELAY_MS.name(), delayMs);
        assertThat(same.getWas().getFencings()).isPositive();
        if (!wasTimingSet(cluster)) { // else another one was in force for a while
            assertThat(same.getOutagesList()).isEmpty();
            assertThat(same.getWouldBe()).isEqualTo(same.getWas());
        }

        ReplayHistoryReply longer = replay(cluster, node, "broker.session.timeout.ms", 60_000);
        assertThat(longer.getWouldBe().getFencings())
                .isLessThanOrEqualTo(longer.getWas().getFencings());
        ReplayHistoryReply never = replay(cluster, node, ControllerKeys.REPLACEMENT_DELAY_MS.name(), 86_400_000);
        assertThat(never.getWouldBe().getReplicasMoved())
                .isLessThanOrEqualTo(never.getWas().getReplicasMoved());
        ReplayHistoryReply waits = replay(cluster, node, ControllerKeys.FLAP_FREE_LOSSES.name(), 1000);
        assertThat(waits.getWouldBe().getFlapWaitMs()).isZero();
    }

    private static SimCluster brokenFor(long seconds, long seed) {
        SimPlan plan = SimPlan.of(seed, FixedMix.MIX);
        SplittableRandom random = new SplittableRandom(seed);
        SimCluster cluster = new SimCluster(plan.shape(), plan.mix().features(), PlantedBugs.NONE, null, null);
        Operator operator = new Operator(
                cluster, random.split(), plan.requestEveryMs(), plan.mix().commands());
        Nemesis nemesis = new Nemesis(cluster, plan.mix().faults(), plan.faultEveryMs(), random.split());
        cluster.runFor(10 * SECOND);
        operator.resources().create("orders", 60, 2, false);
        operator.start();
        nemesis.start();
        cluster.runFor(seconds * SECOND);
        nemesis.heal();
        operator.stop();
        cluster.runFor(60 * SECOND);
        // The history begins anew with a restore, and must still contain a fencing.
        int victim = cluster.liveBrokers().last();
        cluster.kill(victim);
        cluster.runFor(15 * SECOND);
        cluster.start(victim);
        cluster.runFor(20 * SECOND);
        return cluster;
    }

    /** True if the operator has changed how long brokers may be silent or away. */
    private static boolean wasTimingSet(SimCluster cluster) {
        boolean[] found = {false};
        log(cluster).readHistory(new HistoryReader() {
            @Override
            public void begins(MetadataImage image) {
                found[0] |= image.settings().values().keySet().stream().anyMatch(HindsightSimulationTest::isTiming);
            }

            @Override
            public boolean next(Applied applied) {
                found[0] |= applied.batch().getRecordsList().stream()
                        .anyMatch(record -> record.hasSetting()
                                && isTiming(record.getSetting().getKey()));
                return true;
            }
        });
        return found[0];
    }

    private static boolean isTiming(String key) {
        return key.startsWith("broker.") || key.equals(ControllerKeys.REPLACEMENT_DELAY_MS.name());
    }

    private static InMemoryMetadataLog log(SimCluster cluster) {
        return cluster.quorum().memory().process(cluster.quorum().leader()).orElseThrow();
    }

    private static ReplayHistoryReply replay(SimCluster cluster, Settings node, String key, long value) {
        InMemoryMetadataLog log = log(cluster);
        ReplayHistoryRequest request = ReplayHistoryRequest.newBuilder()
                .addSettings(SettingChange.newBuilder().setKey(key).setValue("" + value))
                .build();
        Hindsight hindsight = new Hindsight(request, log.image(), node, () -> false);
        log.readHistory(hindsight);
        assertThat(hindsight.newest().nextOffset()).isEqualTo(log.image().nextOffset());
        return hindsight.end(log.image().clockMs());
    }
}
