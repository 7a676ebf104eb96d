package io.muster.testkit;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.muster.agent.Ownership;
import io.muster.agent.ReadySet;
import io.muster.agent.ReplicationTracker;
import io.muster.controller.decide.Command;
import io.muster.controller.decide.CopyReports;
import io.muster.controller.decide.Decision;
import io.muster.controller.decide.DecisionContext;
import io.muster.controller.decide.resource.AlterResource;
import io.muster.controller.decide.resource.CreateResource;
import io.muster.controller.loop.DecisionMaker;
import io.muster.log.v1.FailurePolicy;
import io.muster.log.v1.StateKind;
import io.muster.metadata.image.MetadataImage;
import io.muster.metadata.image.PartitionState;
import io.muster.rpc.v1.AlterResourceRequest;
import io.muster.rpc.v1.CreateResourceRequest;
import io.muster.rpc.v1.ReadyChange;
import io.muster.rpc.v1.SessionUp;
import io.muster.testkit.sim.node.ClusterShape;
import io.muster.testkit.sim.node.PlantedBugs;
import io.muster.testkit.sim.node.SimCluster;
import io.muster.testkit.sim.work.DataEvent;
import io.muster.testkit.sim.work.LocalLogs;
import io.muster.testkit.sim.work.SimData;
import io.muster.testkit.sim.work.SimFeature;
import io.muster.testkit.sim.world.SimProcess;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.CompletionStage;
import java.util.function.Consumer;
import java.util.stream.Stream;
import org.jspecify.annotations.NullUnmarked;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.Arguments;
import org.junit.jupiter.params.provider.MethodSource;

/** Each race of docs/model/Replication.tla, arranged in a simulated cluster: it is harmless, and with its rule broken the check finds the loss. */
@NullUnmarked
@Tag("gate")
class ReplicationRacesTest {
    private static final long MS = 1_000_000;

    static Stream<Arguments> races() {
        return Stream.of(
                race("a write between catching up and admission", Race::writeBeforeAdmission),
                race("the leader dies during an eviction", Race::leaderDiesDuringEviction),
                race("the controller changes during an admission", Race::controllerChanges),
                race("the follower restarts empty during its admission", Race::followerRestartsEmpty),
                race("an admission arrives again after an eviction", Race::lateRequest),
                race("the lease expires and returns during an admission", Race::leaseLapses),
                race("the leader's own link is the broken one", Race::leaderIsCutOff),
                race("the quorum is restored from a backup", Race::restore),
                race("an eligible replica returns with an empty disk", Race::eligibleReturnsEmpty));
    }

    private static Arguments race(String name, Consumer<Race> steps) {
        return Arguments.of(name, steps);
    }

    @ParameterizedTest(name = "{0}")
    @MethodSource("races")
    void losesNothing(String name, Consumer<Race> steps) {
        Race race = new Race(false, false);

        steps.accept(race);

        race.failOver();
    }

    @ParameterizedTest(name = "{0}")
    @MethodSource("races")
    void itsPlantedBugIsCaught(String name, Consumer<Race> steps) {
        Race race = new Race(true, false);

        assertThatThrownBy(() -> steps.accept(race))
                .hasMessageMatching("invariant (20: .* lacks the acknowledged write|22: a stale copy is elected).*");
    }

    @Test
    void writesResumeWithinTheLagTimeAndASecondWhicheverLinkBreaks() {
        for (boolean isTheLeaders : List.of(false, true)) {
            Race race = new Race(false, true);
            race.awaitWrites();
            race.cut(race.leader, race.follower);
            if (isTheLeaders) {
                race.cut(race.leader, race.other);
            }
            race.run(LocalLogs.MAX_LAG.toMillis() + 1000);

            assertThat(race.state().isBelowMinReady()).isFalse();
            assertThat(race.state().leader() == race.leader).isEqualTo(!isTheLeaders);
            race.awaitWrites();
        }
    }

    /** One partition on three brokers that are no voters. With {@code hasBug}, each race breaks its own rule. */
    private static final class Race implements PlantedBugs {
        private final boolean hasBug;
        private final boolean isAutomatic;
        private final Map<Integer, ScriptedLeader> terms = new HashMap<>();
        private final SimCluster cluster;
        private final int leader;
        private final int follower;
        private final int other;

        /** While set, changes of ready sets do not reach the controller. */
        private boolean holds;

        private ReadyChange lastAdmission;

        /** Arrives with the leader's next heartbeat. */
        private ReadyChange late;

        private boolean hidesDataIds;
        private boolean believesBackup;

        Race(boolean hasBug, boolean isAutomatic) {
            this.hasBug = hasBug;
            this.isAutomatic = isAutomatic;
            this.cluster = new SimCluster(
                    new ClusterShape(1, 3, 3, false, 0, 300_000),
                    Set.of(SimFeature.DATA_IDS, SimFeature.STORED_PARTITIONS),
                    this,
                    null,
                    null);
            run(10_000);
            submit(new CreateResource(CreateResourceRequest.newBuilder()
                    .setName("log")
                    .setPartitions(1)
                    .setReplicas(3)
                    .setStateKind(StateKind.STATE_DURABLE)
                    .setFailures(FailurePolicy.newBuilder().setReplicated(true))
                    .build()));
            this.leader = state().leader();
            this.follower = state().replica(1);
            this.other = state().replica(2);
            assertThat(isAutomatic || write()).isTrue();
        }

        @Override
        public boolean scriptsReplication() {
            return !isAutomatic;
        }

        @Override
        public ReplicationTracker tracker(Ownership ownership, long end) {
            return isAutomatic
                    ? PlantedBugs.super.tracker(ownership, end)
                    : terms.compute(ownership.nodeId(), (id, last) -> new ScriptedLeader(ownership, end));
        }

        @Override
        public SessionUp up(SessionUp message) {
            SessionUp.Builder sent = message.toBuilder();
            if (message.hasRegister() && hidesDataIds) {
                sent.getRegisterBuilder().getBrokerBuilder().clearDataId();
            }
            message.getHeartbeat().getReadyChangesList().stream()
                    .filter(change -> change.getAdmittedCount() > 0)
                    .forEach(change -> lastAdmission = change);
            if (message.hasHeartbeat() && holds) {
                sent.getHeartbeatBuilder().clearReadyChanges();
            }
            if (late != null && message.getHeartbeat().getBrokerEpoch() == brokerEpoch(leader)) {
                sent.getHeartbeatBuilder().addReadyChanges(late);
                late = null;
            }
            return sent.build();
        }

        @Override
        public DecisionMaker maker() {
            return new DecisionMaker() {
                @Override
                public <R> Decision<R> decide(Command<R> command, MetadataImage image, DecisionContext context) {
                    return command.decide(
                            image,
                            believesBackup ? context.withReports(context.evidence(), CopyReports.ASSUMED) : context);
                }
            };
        }

        // ---- the races

        void writeBeforeAdmission() {
            evictFollower();
            cut(leader, follower);
            run(500);
            boolean wasCaughtUp = isCaughtUp();
            write();

            CompletionStage<Void> admitted =
                    readySet().admit(term().followers.get(follower), () -> hasBug ? wasCaughtUp : isCaughtUp());
            run(1000);

            assertThat(admitted).isCompletedExceptionally();
        }

        void leaderDiesDuringEviction() {
            cut(leader, follower);
            holds = true;
            var unused = readySet().evict(follower, "it lags");
            excuseFollowerIfBuggy();

            assertThat(write()).isFalse();
            holds = false;
        }

        void controllerChanges() {
            admitWithoutAnswer();
            int controller = cluster.quorum().leader();
            cluster.kill(controller);
            run(8000);
            cluster.start(controller);
            excuseFollowerIfBuggy();

            boolean isAcknowledged = write();
            holds = false;
            run(3000);

            assertThat(isAcknowledged).isFalse();
            assertThat(state().isReady(follower)).isTrue();
        }

        void followerRestartsEmpty() {
            admitWithoutAnswer();
            restartEmpty(follower);
            ReadyChange.Builder change = lastAdmission.toBuilder();
            if (hasBug) {
                change.getAdmittedBuilder(0).setBrokerEpoch(brokerEpoch(follower));
            }
            late = change.build();
            run(2000);

            assertThat(state().isReady(follower)).isFalse();
            assertThat(write())
                    .as("the follower is required until the version has moved")
                    .isFalse();
            holds = false;
            run(2000);
            assertThat(write()).isTrue();
        }

        void lateRequest() {
            admitWithoutAnswer();
            holds = false;
            run(2000);
            evictFollower();
            assertThat(write()).isTrue();

            late = hasBug
                    ? lastAdmission.toBuilder().setVersion(state().version()).build()
                    : lastAdmission;
            run(2000);

            assertThat(state().isReady(follower)).isFalse();
        }

        void leaseLapses() {
            admitWithoutAnswer();
            Ownership before = term().ownership;
            SimProcess process = cluster.node(leader).machine().process();
            process.pause();
            run(2200);
            process.resume();
            run(3000);
            assertThat(term().ownership)
                    .isNotSameAs(before)
                    .extracting(Ownership::epoch)
                    .isEqualTo(before.epoch());
            excuseFollowerIfBuggy();

            boolean isAcknowledged = write();
            holds = false;
            run(3000);

            assertThat(isAcknowledged).isFalse();
        }

        void leaderIsCutOff() {
            cut(leader, follower);
            cut(leader, other);
            var unused = readySet().evict(other, "it lags");
            evictFollower();
            term().ignoresMinimum = hasBug;

            assertThat(write()).isFalse();
            term().ownership.giveUp("its link is broken");
            run(3000);
            assertThat(state().leader()).isIn(follower, other);
        }

        void restore() {
            MetadataImage backup = cluster.invariants().image();
            cut(leader, follower);
            cut(other, follower);
            evictFollower();
            assertThat(write()).isTrue();
            cluster.loseQuorum();
            run(10_000);
            cluster.beginGeneration(backup);
            run(10_000);
            assertThat(state().leader()).isEqualTo(PartitionState.NONE);
            if (hasBug) { // the controller believes the backup, and only the outdated replica runs
                believesBackup = true;
                cluster.kill(leader);
                cluster.kill(other);
                run(10_000);
            }

            submit(AlterResource.of(AlterResourceRequest.newBuilder()
                    .setName("log")
                    .setPaused(false)
                    .build()));

            assertThat(state().isComplete(follower))
                    .as("only the leader is trusted after a restore")
                    .isFalse();
        }

        void eligibleReturnsEmpty() {
            cluster.kill(other);
            run(2000);
            assertThat(write()).isTrue();
            cluster.kill(follower);
            run(2000);
            assertThat(state().isComplete(follower)).isTrue();
            cluster.kill(leader);
            hidesDataIds = hasBug;

            restartEmpty(follower);

            assertThat(state().leader()).isEqualTo(PartitionState.NONE);
            cluster.start(leader);
            cluster.start(other);
        }

        // ---- steps

        /** Everything is repaired and admitted; then the leader dies, and the next one must have every acknowledged write. */
        void failOver() {
            cluster.world().network().healAll();
            run(15_000);
            for (int id : state().replicas()) {
                if (!state().isReady(id)) {
                    var unused = readySet().admit(term().followers.get(id), () -> term().isCaughtUp(id));
                    run(2000);
                }
            }
            run(5000);
            assertThat(state().isFullyReady()).isTrue();
            cluster.kill(state().leader());
            run(5000);
            assertThat(write()).isTrue();
        }

        private void evictFollower() {
            CompletionStage<Void> evicted = readySet().evict(follower, "it lags");
            run(1000);
            assertThat(evicted).isCompleted();
        }

        /** The follower has caught up, and then its link breaks. */
        private void admitWithoutAnswer() {
            evictFollower();
            holds = true;
            var unused = readySet().admit(term().followers.get(follower), this::isCaughtUp);
            cut(leader, follower);
            run(500);
            assertThat(lastAdmission).isNotNull();
        }

        private void excuseFollowerIfBuggy() {
            if (hasBug) {
                term().excused.add(follower);
            }
        }

        private void restartEmpty(int id) {
            cluster.kill(id);
            cluster.data().loseTails(id, Integer.MAX_VALUE);
            cluster.start(id);
            run(10_000);
        }

        private boolean isCaughtUp() {
            return term().isCaughtUp(follower);
        }

        /** True if it is acknowledged within a second. */
        private boolean write() {
            ScriptedLeader term = term();
            cluster.data().logs().server(state().leader()).write(SimData.name(state()));
            long end = term.end;
            run(1000);
            return term.acknowledged >= end;
        }

        /** Ends right after an acknowledgement, so that writes go on for a while. */
        void awaitWrites() {
            long before = acknowledgements();
            for (int waited = 0; waited < 15_000 && acknowledgements() == before; waited += 100) {
                run(100);
            }
            assertThat(acknowledgements()).isGreaterThan(before);
        }

        private long acknowledgements() {
            return cluster.data().events().getOrDefault(DataEvent.REPLICATED_WRITES, 0L);
        }

        void cut(int a, int b) {
            cluster.world().network().cut(a, b);
        }

        void run(long ms) {
            cluster.runFor(ms * MS);
        }

        private void submit(Command<?> command) {
            CompletionStage<?> done = cluster.controller().unit().submit(command);
            run(3000);
            assertThat(done).isCompleted();
        }

        PartitionState state() {
            MetadataImage image = cluster.invariants().image();
            return image.partitionAt(image.resource("log").orElseThrow().slotOf(0));
        }

        private long brokerEpoch(int id) {
            return cluster.invariants().image().broker(id).orElseThrow().epoch();
        }

        private ScriptedLeader term() {
            return terms.get(state().leader());
        }

        private ReadySet readySet() {
            return term().ownership.readySet();
        }
    }
}
