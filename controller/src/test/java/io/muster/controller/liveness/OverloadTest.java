package io.muster.controller.liveness;

import static org.assertj.core.api.Assertions.assertThat;

import io.muster.controller.Note;
import io.muster.controller.Rig;
import java.util.ArrayList;
import java.util.List;
import java.util.stream.Stream;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** Broker 9 falls silent, while four others are on time or late. */
@Tag("gate")
class OverloadTest {
    @AutoClose
    private final Rig rig = new Rig().lead();

    private final List<Rig.Client> others = new ArrayList<>();
    private Rig.Client silent;

    @BeforeEach
    void fiveBrokers() {
        for (int id = 2; id <= 5; id++) {
            others.add(rig.client(id));
            others.forEach(Rig.Client::beat);
        }
        silent = rig.client(9);
        others.forEach(Rig.Client::beat);
        silent.beat();
    }

    /** Lets 1.5 s pass so many times; {@code late} of the others send a heartbeat only at the end. */
    private void pass(int times, int late) {
        for (int i = 0; i < times; i++) {
            rig.pass(1500, () -> others.stream().skip(late).forEach(Rig.Client::beat));
            others.forEach(Rig.Client::beat);
        }
    }

    private boolean isFenced() {
        rig.settle();
        return rig.brokerState(9).isFenced();
    }

    @Test
    void oneLateBrokerIsNoOverload() {
        pass(2, 1);
        assertThat(isFenced()).isTrue();
    }

    @Test
    void whileSeveralAreLateSilenceCountsLaterButItCounts() {
        pass(5, 2);
        assertThat(isFenced()).isFalse();
        pass(1, 2);
        assertThat(isFenced()).isTrue();
    }

    @Test
    void afterTheOverloadTheUsualTimeoutHolds() {
        for (int i = 0; i < 6; i++) {
            pass(1, i < 1 ? 2 : 0);
            silent.beat();
        }
        pass(2, 0);
        assertThat(isFenced()).isTrue();
    }

    @Test
    void brokersThatGiveUpTheirSessionsShowAnOverloadBeforeTheyReturn() {
        rig.pass(1500, () -> others.forEach(Rig.Client::beat));
        others.subList(0, 2).forEach(Rig.Client::giveUp);
        rig.pass(2000, () -> others.stream().skip(2).forEach(Rig.Client::beat));
        assertThat(isFenced()).isFalse();
    }

    @Test
    void connectionsThatBreakShowNoOverload() {
        rig.pass(1500, () -> others.forEach(Rig.Client::beat));
        others.get(0).giveUp();
        others.get(1).die();
        rig.pass(2000, () -> others.stream().skip(2).forEach(Rig.Client::beat));
        assertThat(isFenced()).isTrue();
    }

    @Test
    void brokersThatReachANewControllerLateShowAnOverload() {
        rig.controller.onLeading(rig.controller.epoch(), rig.log.image());
        rig.pass(1500);
        List<Rig.Client> arrived =
                others.stream().map(old -> rig.new Client(old.id).register()).toList();

        rig.pass(3000, () -> arrived.forEach(Rig.Client::beat));

        assertThat(isFenced()).isFalse();
    }

    @Test
    void brokersThatJoinDoNotEndAnOverload() {
        pass(1, 2);
        rig.pass(2000, () -> others.forEach(Rig.Client::beat));
        for (int id = 10; id < 40; id++) {
            others.add(rig.new Client(id).register());
        }
        rig.pass(2000, () -> others.forEach(Rig.Client::beat));
        assertThat(rig.brokerState(39).isUnfenced()).isTrue();
        assertThat(isFenced()).isFalse();
    }

    @Test
    void severalBrokersWhoseFeedsWaitAreFencedLater() {
        List<Rig.Client> all = List.of(others.get(0), others.get(1), others.get(2), others.get(3), silent);
        all.subList(0, 2).forEach(client -> client.applied = rig.log.image().nextOffset());
        rig.ask(new Note("moves the offset"));

        rig.pass(20_000, () -> all.forEach(Rig.Client::beat));
        assertThat(List.of(2, 3)).allMatch(id -> rig.brokerState(id).isUnfenced());

        rig.pass(10_000, () -> all.forEach(Rig.Client::beat));
        assertThat(List.of(2, 3)).allMatch(id -> rig.brokerState(id).isFenced());
    }

    @Test
    void theLastStalledBrokerGetsTimeToRecoverToo() {
        List<Rig.Client> all = List.of(silent, others.get(0), others.get(1), others.get(2), others.get(3));
        all.subList(0, 2).forEach(client -> client.applied = rig.log.image().nextOffset());
        rig.ask(new Note("moves the offset"));
        rig.pass(15_000, () -> all.forEach(Rig.Client::beat));

        others.get(0).applied = -1;
        rig.pass(5_000, () -> all.forEach(Rig.Client::beat));
        assertThat(isFenced()).isFalse();
        rig.pass(2_000, () -> all.forEach(Rig.Client::beat));
        assertThat(isFenced()).isTrue();
    }

    @Test
    void brokersThatWereBehindWhenTheyFellSilentShowNoOverload() {
        List<Rig.Client> dead = List.of(others.get(0), silent);
        dead.forEach(client -> client.applied = rig.log.image().nextOffset());
        rig.ask(new Note("moves the offset"));
        rig.pass(2000, () -> Stream.concat(others.stream(), Stream.of(silent)).forEach(Rig.Client::beat));
        others.forEach(Rig.Client::beat);
        silent.beat();

        rig.pass(4000, () -> others.stream().skip(1).forEach(Rig.Client::beat));

        assertThat(isFenced()).isTrue();
    }

    @Test
    void brokersThatAllFallBehindShowAnOverload() {
        List<Rig.Client> all = Stream.concat(others.stream(), Stream.of(silent)).toList();
        all.forEach(client -> client.applied = rig.log.image().nextOffset());
        rig.ask(new Note("moves the offset"));
        rig.pass(7_000, () -> all.forEach(Rig.Client::beat));

        rig.pass(5_000, () -> others.forEach(Rig.Client::beat));

        assertThat(isFenced()).isFalse();
    }
}
