package io.muster.controller.forecast;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.muster.config.ClusterKeys;
import io.muster.config.ConfigKey;
import io.muster.config.Settings;
import io.muster.controller.decide.Decider;
import io.muster.controller.decide.MetadataQuota;
import io.muster.controller.decide.Voters;
import io.muster.controller.decide.cluster.Bootstrap;
import io.muster.controller.decide.operation.StartOperation;
import io.muster.controller.decide.resource.CreateResource;
import io.muster.error.ErrorCode;
import io.muster.error.MusterException;
import io.muster.log.v1.CauseKind;
import io.muster.log.v1.OperationKind;
import io.muster.log.v1.StateKind;
import io.muster.metadata.image.MetadataImage;
import io.muster.metadata.image.resource.Resource;
import io.muster.rpc.v1.AlterResourceRequest;
import io.muster.rpc.v1.BrokerLoad;
import io.muster.rpc.v1.CreateResourceRequest;
import io.muster.rpc.v1.ForecastReply;
import io.muster.rpc.v1.ForecastRequest;
import io.muster.rpc.v1.NewBroker;
import io.muster.rpc.v1.SetSettingsRequest;
import io.muster.rpc.v1.SettingChange;
import io.muster.rpc.v1.StartOperationRequest;
import io.muster.rpc.v1.Supposition;
import java.util.Arrays;
import java.util.List;
import java.util.Set;
import org.assertj.core.api.ThrowableAssert.ThrowingCallable;
import org.assertj.core.data.Offset;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;

class ForecastTest {
    private final Decider decider = new Decider();

    private void cluster(String... racks) {
        decider.run(new Bootstrap("cluster-a"));
        for (int id = 1; id <= racks.length; id++) {
            decider.join(Decider.record(id, racks[id - 1], 100, "incarnation-" + id));
        }
    }

    private ForecastReply forecast(Supposition.Builder... suppositions) {
        ForecastRequest.Builder request = ForecastRequest.newBuilder();
        List.of(suppositions).forEach(request::addSuppositions);
        return Forecast.of(
                decider.image(), Voters.NONE, decider.context(), Settings.DEFAULTS, request.build(), () -> false);
    }

    private static Supposition.Builder operation(OperationKind kind, int broker) {
        return Supposition.newBuilder().setOperation(request(kind, broker));
    }

    private static StartOperationRequest request(OperationKind kind, int broker) {
        return StartOperationRequest.newBuilder()
                .setKind(kind)
                .addBrokers(broker)
                .build();
    }

    @Test
    void brokersThatAreLostTogetherFailOverAndStartAHold() {
        cluster("a", "a", "a", "b", "b");
        decider.create("orders", 60, 2);
        decider.settle();
        Supposition.Builder one = Supposition.newBuilder().setLostBroker(1);
        Supposition.Builder two = Supposition.newBuilder().setLostBroker(2);
        Supposition.Builder rack = Supposition.newBuilder().setLostRack("a");
        Supposition.Builder noHold = Supposition.newBuilder();
        noHold.getSettingsBuilder()
                .addChangesBuilder()
                .setKey("fencing.max.lost.share")
                .setValue("1");

        for (ForecastReply reply : List.of(
                forecast(rack), forecast(one, two, Supposition.newBuilder().setLostBroker(3)))) {
            assertThat(reply.getNotesList())
                    .singleElement()
                    .asString()
                    .contains("3 of 5 brokers starts a fencing hold", "10 s");
            assertThat(reply.getBrokersList())
                    .extracting(BrokerLoad::getLeadersAfter)
                    .containsExactly(0, 0, 0, 30, 30);
        }
        assertThat(forecast(one, two).getNotesList()).isEmpty();
        assertThat(forecast(rack, noHold).getNotesList()).isEmpty();
    }

    @ParameterizedTest
    @EnumSource(names = {"DRAIN", "DECOMMISSION", "DRAIN_LEADERS"})
    void whatIsForecastThenHappens(OperationKind kind) {
        cluster("a", "a", "b", "b", "c");
        decider.create("orders", 60, 2);
        decider.create("jobs", 45, 1);
        decider.settle();
        MetadataImage before = decider.image();

        ForecastReply reply = forecast(operation(kind, 4));
        assertThat(decider.image()).isSameAs(before);

        decider.run(new StartOperation(request(kind, 4)));
        decider.settle();
        for (BrokerLoad load : reply.getBrokersList()) {
            assertThat(load.getReplicasBefore())
                    .isEqualTo(before.work(load.getId()).replicas());
            assertThat(load.getLeadersBefore())
                    .isEqualTo(before.work(load.getId()).leaders());
            assertThat(load.getReplicasAfter()).isCloseTo(decider.replicas(load.getId()), within(1));
            assertThat(load.getLeadersAfter()).isCloseTo(decider.leaders(load.getId()), within(2));
        }
        assertThat(reply.getMoveCount()).isGreaterThanOrEqualTo(reply.getLeastMoves());
        Resource jobs = before.resource("jobs").orElseThrow();
        assertThat(reply.getLeastMoves())
                .as("an exclusive partition goes with its leadership")
                .isEqualTo(
                        kind == OperationKind.DRAIN_LEADERS
                                ? before.work(4).replicasIn(jobs)
                                : before.work(4).replicas());
        assertThat(reply.getProblemsList()).isEmpty();
    }

    private static Offset<Integer> within(int by) {
        return Offset.offset(by);
    }

    @Test
    void aLostRackNamesWhatNobodyCouldLead() {
        cluster("a", "b", "c");
        decider.run(new CreateResource(CreateResourceRequest.newBuilder()
                .setName("ledger")
                .setPartitions(3)
                .setReplicas(1)
                .setStateKind(StateKind.STATE_DURABLE)
                .build()));
        decider.create("jobs", 9, 1);
        ForecastReply reply = forecast(Supposition.newBuilder().setLostRack("b"));
        assertThat(reply.getProblemsList()).singleElement().asString().matches("ledger/\\d would have no leader\\.");
        assertThat(reply.getBrokers(1).getReplicasAfter()).isEqualTo(1);
    }

    @Test
    void aPartitionThatLosesItsLeaderDoesNotGetAnother() {
        cluster("a");
        decider.create("jobs", 12, 1);
        ForecastReply reply = forecast(Supposition.newBuilder().setLostBroker(1));
        assertThat(reply.getProblemsList()).singleElement().asString().endsWith("2 more would have no leader.");
        assertThat(reply.getLeaderChanges()).isZero();
    }

    @Test
    void nothingFailsOverWithoutAQuorum() {
        cluster("a", "b", "c");
        decider.create("jobs", 12, 1);
        ForecastRequest request = ForecastRequest.newBuilder()
                .addSuppositions(Supposition.newBuilder().setLostBroker(1))
                .build();
        Voters voters = new Voters(Set.of(1), Set.of(1));
        ForecastReply reply =
                Forecast.of(decider.image(), voters, decider.context(), Settings.DEFAULTS, request, () -> false);
        assertThat(reply.getProblemsList()).singleElement().asString().endsWith("no partition would have an owner.");
        assertThat(reply.getLeaderChanges()).isZero();
        assertThat(reply.getMoveCount()).isZero();
        assertThat(reply.getBrokersList())
                .hasSize(3)
                .allMatch(load -> load.getLeadersAfter() == 0 && load.getReplicasAfter() == 4);
    }

    @Test
    void aBrokerThatJoinsGetsItsShare() {
        cluster("a", "b", "c");
        decider.create("jobs", 100, 1);
        ForecastReply reply = forecast(
                Supposition.newBuilder().setNewBroker(NewBroker.newBuilder().setCapacity(200)));
        BrokerLoad joined = reply.getBrokers(3);
        assertThat(joined.getId()).isEqualTo(4);
        assertThat(joined.getReplicasBefore()).isZero();
        assertThat(joined.getReplicasAfter()).isEqualTo(40);
        assertThat(reply.getMoveCount()).isEqualTo(40).isEqualTo(reply.getLeastMoves());
        assertThat(reply.getLeaderChanges()).isEqualTo(40);
    }

    @Test
    void whatWouldBeRefusedIsRefused() {
        cluster("a", "b");
        decider.create("orders", 6, 2);
        assertRefusal(ErrorCode.NOT_FOUND, () -> forecast(operation(OperationKind.DRAIN, 9)));
        assertRefusal(ErrorCode.FAILED_PRECONDITION, () -> forecast(operation(OperationKind.DRAIN, 2)));
        assertRefusal(
                ErrorCode.NOT_FOUND, () -> forecast(Supposition.newBuilder().setLostRack("x")));
        assertRefusal(ErrorCode.INVALID_ARGUMENT, () -> forecast(Supposition.newBuilder()));
    }

    private static void assertRefusal(ErrorCode code, ThrowingCallable asked) {
        assertThatThrownBy(asked)
                .isInstanceOfSatisfying(
                        MusterException.class, e -> assertThat(e.code()).isEqualTo(code));
    }

    @Test
    void aDrainThatCannotEndSaysWhatStays() {
        cluster("a", "b");
        decider.create("orders", 6, 2);
        ForecastReply reply = forecast(Supposition.newBuilder()
                .setOperation(request(OperationKind.DRAIN, 2).toBuilder().setAsFarAsPossible(true)));
        assertThat(reply.getProblemsList())
                .singleElement()
                .asString()
                .startsWith("The operation would not complete, with 6 replicas left. Waiting for orders/0: ");
    }

    private static Supposition.Builder setting(String key, String value) {
        return Supposition.newBuilder()
                .setSettings(SetSettingsRequest.newBuilder()
                        .addChanges(SettingChange.newBuilder().setKey(key).setValue(value)));
    }

    @Test
    void aBrokerThatIsAwayIsReplacedAsTheSupposedDelaySays() {
        cluster("a", "b", "c", "d");
        decider.create("orders", 20, 2);
        decider.settle();
        decider.fence(4, CauseKind.SESSION_TIMEOUT);
        decider.advance(Decider.DELAY_MS / 2);
        decider.settle();
        assertThat(decider.replicas(4)).isEqualTo(10);

        assertThat(forecast(setting("moves.in.flight.max", "7")))
                .satisfies(reply -> assertThat(reply.getMoveCount()).isZero())
                .satisfies(reply -> assertThat(reply.getMovesAtOnce()).isEqualTo(7));
        ForecastReply sooner = forecast(setting("replacement.delay.ms", "1000"));
        assertThat(sooner.getMoveCount()).isEqualTo(10);
        assertThat(sooner.getNotesList()).isEmpty();
        assertThat(decider.image().settings().values()).as("nothing is changed").isEmpty();

        ForecastReply lost = forecast(
                setting("replacement.delay.ms", "90000"),
                Supposition.newBuilder().setLostBroker(3));
        assertThat(lost.getReplacementDelayMs()).isEqualTo(90_000);
        assertThat(forecast().getReplacementDelayMs()).isZero();
    }

    @Test
    void onlyGrowthWarnsThatKeysMove() {
        cluster("a", "b");
        decider.create("keyed", 4, 1);
        AlterResourceRequest.Builder alter =
                AlterResourceRequest.newBuilder().setName("keyed").setAcceptRemap(true);

        assertThat(forecast(Supposition.newBuilder().setAlteration(alter.setPartitions(5)))
                        .getNotesList())
                .singleElement()
                .asString()
                .contains("keyed maps existing keys to other partitions");
        assertThat(forecast(Supposition.newBuilder().setAlteration(alter.setPartitions(4)))
                        .getNotesList())
                .isEmpty();
    }

    @Test
    void aSettingWithoutInfluenceIsAnsweredSo() {
        cluster("a", "b");
        for (ConfigKey<?> key : ClusterKeys.all()) {
            ForecastReply reply = forecast(setting(key.name(), ClusterKeys.valueIn(Settings.DEFAULTS, key)));
            if (key.name().equals("moves.in.flight.max")) {
                assertThat(reply.getNotesList()).isEmpty();
            } else {
                assertThat(reply.getNotesList())
                        .singleElement()
                        .asString()
                        .startsWith(key.name() + " has no effect here: ")
                        .endsWith(".");
            }
        }
    }

    @Test
    void aSupposedSettingIsCheckedAsARealOne() {
        cluster("a", "b");
        assertThatThrownBy(() -> forecast(setting("broker.lease.ms", "6000")))
                .hasMessageContaining("two brokers could own one partition");
        assertThatThrownBy(() -> forecast(setting("moves.in.flight.max", "0")))
                .hasMessageStartingWith("moves.in.flight.max: ");
        assertThatThrownBy(() -> forecast(setting("fencing.flap.wait.ms", "400000")))
                .hasMessageContaining("the maximum backoff of 300000 ms is shorter");
    }

    @Test
    void tooManyBrokersAreRejectedBeforeAnyIsSimulated() {
        Supposition.Builder[] added = new Supposition.Builder[6_000];
        Arrays.fill(added, Supposition.newBuilder().setNewBroker(NewBroker.getDefaultInstance()));
        assertThatThrownBy(() -> forecast(added)).hasMessageContaining("the limit is 5000; add fewer");
    }

    @Test
    void aDryRunObeysTheQuota() {
        ForecastRequest.Builder request = ForecastRequest.newBuilder();
        request.addSuppositionsBuilder()
                .getCreationBuilder()
                .setName("more")
                .setPartitions(1)
                .setReplicas(1);
        assertThatThrownBy(() -> Forecast.of(
                        decider.image(),
                        Voters.NONE,
                        decider.context().withQuota(new MetadataQuota(0, 1)),
                        Settings.DEFAULTS,
                        request.build(),
                        () -> false))
                .hasMessageContaining("quota");
    }
}
