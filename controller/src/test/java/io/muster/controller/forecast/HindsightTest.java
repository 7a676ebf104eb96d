package io.muster.controller.forecast;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.muster.config.Settings;
import io.muster.controller.decide.Decider;
import io.muster.controller.decide.cluster.Bootstrap;
import io.muster.controller.decide.membership.UnfenceBroker;
import io.muster.error.MusterException;
import io.muster.log.v1.Batch;
import io.muster.log.v1.CauseKind;
import io.muster.metadata.image.Applied;
import io.muster.metadata.image.MetadataImage;
import io.muster.rpc.v1.ReplayHistoryReply;
import io.muster.rpc.v1.ReplayHistoryRequest;
import io.muster.rpc.v1.ReplayedOutage;
import io.muster.rpc.v1.SettingChange;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class HindsightTest {
    private static final long TIMEOUT_MS = 3000;

    private final Decider decider = new Decider();

    @BeforeEach
    void start() {
        decider.run(new Bootstrap("cluster-a", TIMEOUT_MS));
        for (int id = 1; id <= 4; id++) {
            decider.join(Decider.record(id));
        }
        decider.create("orders", 20, 2);
        decider.settle();
        decider.advance(10_000);
    }

    private void lose(int id, CauseKind kind, long awayMs) {
        assertThat(decider.fence(id, kind)).isTrue();
        decider.settle();
        decider.advance(awayMs);
    }

    /** The process was alive all the time. */
    private void heardAgain(int id) {
        assertThat(decider.run(new UnfenceBroker(id, decider.epoch(id), "it is caught up and ready")))
                .isTrue();
        decider.settle();
    }

    private ReplayHistoryReply replay(String... settings) {
        return replay(0, settings);
    }

    private ReplayHistoryReply replay(long sinceMs, String... settings) {
        ReplayHistoryRequest.Builder request = ReplayHistoryRequest.newBuilder().setSinceMs(sinceMs);
        for (String setting : settings) {
            String[] parts = setting.split("=", 2);
            request.addSettings(SettingChange.newBuilder().setKey(parts[0]).setValue(parts[1]));
        }
        Hindsight replay = new Hindsight(request.build(), decider.image(), Settings.DEFAULTS, () -> false);
        MetadataImage image = MetadataImage.EMPTY;
        replay.begins(image);
        for (Batch batch : decider.since(0)) {
            Applied applied = image.apply(batch);
            assertThat(replay.next(applied)).isTrue();
            image = applied.after();
        }
        return replay.end(decider.wallMs());
    }

    private static ReplayedOutage only(ReplayHistoryReply reply) {
        assertThat(reply.getOutagesList()).hasSize(1);
        assertThat(reply.getOutageCount()).isEqualTo(1);
        return reply.getOutages(0);
    }

    @Test
    void whoWasHeardAgainInTimeWouldNotHaveBeenFenced() {
        int led = decider.leaders(2);
        lose(2, CauseKind.SESSION_TIMEOUT, 2000);
        heardAgain(2);

        ReplayHistoryReply reply = replay("broker.session.timeout.ms=6000");
        ReplayedOutage outage = only(reply);
        assertThat(outage.getBroker()).isEqualTo(2);
        assertThat(outage.getAvoided()).isTrue();
        assertThat(outage.getAwayMs()).isEqualTo(2000);
        assertThat(reply.getWas().getFencings()).isEqualTo(1);
        assertThat(reply.getWouldBe().getFencings()).isZero();
        assertThat(reply.getWas().getLeaderlessMs()).isEqualTo(led * TIMEOUT_MS).isPositive();
        assertThat(reply.getWouldBe().getLeaderlessMs())
                .as("nobody took over while it was silent")
                .isEqualTo(led * (TIMEOUT_MS + 2000));
    }

    @Test
    void whoWasSilentForLongerWouldHaveBeenFencedLater() {
        int led = decider.leaders(2);
        lose(2, CauseKind.SESSION_TIMEOUT, 20_000);
        heardAgain(2);

        ReplayHistoryReply reply = replay("broker.session.timeout.ms=6000");
        assertThat(only(reply).getAvoided()).isFalse();
        assertThat(only(reply).getLaterMs()).isEqualTo(3000);
        assertThat(reply.getWouldBe().getLeaderlessMs()).isEqualTo(led * 6000L);
        assertThat(reply.getUnknownList()).anyMatch(sentence -> sentence.contains("not when its heartbeats resumed"));
    }

    @Test
    void aNewProcessEndsTheSilenceOfTheLastOne() {
        lose(2, CauseKind.SESSION_TIMEOUT, 1000);
        decider.join(Decider.record(2, "", 100, "another"));
        decider.settle();

        ReplayedOutage outage = only(replay("broker.session.timeout.ms=6000"));
        assertThat(outage.getAvoided()).as("it had died").isFalse();
        assertThat(outage.getLaterMs()).isEqualTo(1000);
    }

    @Test
    void aShorterTimeoutFencesEarlierAndSaysWhatTheLogLacks() {
        lose(2, CauseKind.SESSION_TIMEOUT, 2000);
        heardAgain(2);

        ReplayHistoryReply reply = replay("broker.session.timeout.ms=2500");
        assertThat(only(reply).getLaterMs()).isEqualTo(-500);
        assertThat(reply.getWouldBe().getLeaderlessMs())
                .isLessThan(reply.getWas().getLeaderlessMs());
        assertThat(reply.getUnknownList()).anyMatch(sentence -> sentence.startsWith("Heartbeat gaps shorter"));
    }

    @Test
    void whoWasProvedDeadIsFencedAtTheSameTime() {
        lose(2, CauseKind.PROOF_OF_DEATH, 2000);

        ReplayHistoryReply reply = replay("broker.session.timeout.ms=6000");
        assertThat(reply.getOutageCount()).isZero();
        assertThat(reply.getWouldBe()).isEqualTo(reply.getWas());
        assertThat(reply.getUnknownList())
                .anyMatch(sentence -> sentence.contains("reasons other than missed heartbeats"));
    }

    @Test
    void aLongerDelayKeepsTheReplicasOfABrokerThatComesBack() {
        int held = decider.replicas(2);
        lose(2, CauseKind.PROOF_OF_DEATH, Decider.DELAY_MS);
        decider.settle();
        assertThat(decider.replicas(2)).isZero();
        decider.advance(60_000);
        heardAgain(2);

        ReplayHistoryReply reply = replay("replacement.delay.ms=600000");
        assertThat(only(reply).getWas().getReplicasMoved()).isEqualTo(held);
        assertThat(only(reply).getWouldBe().getReplicasMoved()).isZero();
        assertThat(replay("replacement.delay.ms=330000").getOutageCount())
                .as("it was away for longer than that, too")
                .isZero();
    }

    @Test
    void aShorterDelayMovesWhatStayed() {
        int held = decider.replicas(2);
        lose(2, CauseKind.PROOF_OF_DEATH, 100_000);

        ReplayHistoryReply still = replay("replacement.delay.ms=60000");
        assertThat(only(still).getAwayMs()).as("it is not back").isEqualTo(-1);
        assertThat(still.getWouldBe().getReplicasMoved()).isEqualTo(held);
        heardAgain(2);
        ReplayHistoryReply back = replay("replacement.delay.ms=60000");
        assertThat(back.getWas().getReplicasMoved()).isZero();
        assertThat(back.getWouldBe().getReplicasMoved()).isEqualTo(held);
        assertThat(replay("replacement.delay.ms=200000").getOutageCount()).isZero();
    }

    private void flap() {
        for (int loss = 1; loss <= 5; loss++) {
            lose(2, CauseKind.PROOF_OF_DEATH, 5000);
            heardAgain(2);
            decider.advance(1000);
        }
    }

    @Test
    void theWaitsOfABrokerThatFlapsFollowItsRules() {
        flap();
        ReplayHistoryReply reply = replay("fencing.flap.free.losses=10");
        assertThat(reply.getWas().getFlapWaitMs()).isEqualTo(2000 + 4000);
        assertThat(reply.getWouldBe().getFlapWaitMs()).isZero();
        assertThat(reply.getOutageCount()).isEqualTo(2);
    }

    @Test
    void whoStillWaitsCannotBeLostAgain() {
        flap();
        ReplayHistoryReply reply = replay("fencing.flap.free.losses=0", "fencing.flap.wait.ms=60000");
        assertThat(reply.getWas().getFencings()).isEqualTo(5);
        assertThat(reply.getWouldBe().getFencings()).isEqualTo(1);
        assertThat(reply.getOutages(1).getAvoided()).isTrue();
    }

    @Test
    void withTheSettingsThatWereInForceNothingDiffers() {
        flap();
        lose(3, CauseKind.SESSION_TIMEOUT, 2000);
        heardAgain(3);
        lose(4, CauseKind.SESSION_TIMEOUT, Decider.DELAY_MS);
        decider.settle();
        decider.join(Decider.record(4, "", 100, "another"));
        lose(1, CauseKind.GRACEFUL_STOP, 10_000);

        ReplayHistoryReply reply = replay(
                "broker.session.timeout.ms=3000",
                "replacement.delay.ms=300000",
                "fencing.flap.free.losses=3",
                "fencing.flap.wait.ms=2000");
        assertThat(reply.getOutagesList()).isEmpty();
        assertThat(reply.getWouldBe()).isEqualTo(reply.getWas());
        assertThat(reply.getWas().getFencings()).isEqualTo(8);
    }

    @Test
    void whatWasBeforeIsNotJudged() {
        lose(2, CauseKind.SESSION_TIMEOUT, 1000);
        long sinceMs = decider.wallMs();
        lose(3, CauseKind.SESSION_TIMEOUT, 1000);
        heardAgain(2);
        heardAgain(3);

        ReplayHistoryReply reply = replay(sinceMs, "broker.session.timeout.ms=6000");
        assertThat(only(reply).getBroker()).isEqualTo(3);
        assertThat(reply.getFromMs()).isEqualTo(sinceMs);
        assertThat(reply.getUntilMs()).isEqualTo(decider.wallMs());
        assertThat(reply.getUnknownList()).anyMatch(sentence -> sentence.startsWith("Broker 2 was already down"));
        assertThat(replay(decider.wallMs() + 1, "broker.session.timeout.ms=6000")
                        .getWas()
                        .getFencings())
                .as("nothing has happened since")
                .isZero();
    }

    @ParameterizedTest
    @CsvSource(
            delimiter = '|',
            value = {
                "moves.in.flight.max=5 | does not show the effect of 'moves.in.flight.max'",
                "no.such.key=5 | a replay supports broker.session.timeout.ms, replacement.delay.ms, fencing.flap.free.losses",
                "broker.session.timeout.ms=soon | broker.session.timeout.ms: ",
                "broker.session.timeout.ms=1 | broker.session.timeout.ms: ",
                "broker.session.timeout.ms=600 | the lease would expire after one lost heartbeat",
                "fencing.flap.wait.ms=400000 | the maximum backoff of 300000 ms is shorter"
            })
    void whatCannotBeSupposedIsRefusedInASentence(String setting, String sentence) {
        assertThatThrownBy(() -> replay(setting))
                .isInstanceOf(MusterException.class)
                .hasMessageContaining(sentence);
    }

    @Test
    void aRequestNamesEachSettingOnce() {
        assertThatThrownBy(this::replay).hasMessage("The request names no setting.");
        assertThatThrownBy(() -> replay("replacement.delay.ms=1", "replacement.delay.ms=2"))
                .hasMessageContaining("is named twice");
    }

    @Test
    void aCallerThatWaitsNoLongerEndsTheReading() {
        ReplayHistoryRequest request = ReplayHistoryRequest.newBuilder()
                .addSettings(SettingChange.newBuilder()
                        .setKey("replacement.delay.ms")
                        .setValue("1"))
                .build();
        Hindsight replay = new Hindsight(request, decider.image(), Settings.DEFAULTS, () -> true);
        Applied first = MetadataImage.EMPTY.apply(decider.since(0).get(0));
        assertThatThrownBy(() -> replay.next(first)).hasMessageContaining("longer timeout");
    }
}
