package io.muster.controller.decide.balance;

import static org.assertj.core.api.Assertions.assertThat;

import io.muster.controller.decide.Decider;
import io.muster.controller.decide.membership.RegisterBroker;
import io.muster.controller.decide.membership.SetFence;
import io.muster.controller.decide.membership.StopBroker;
import io.muster.controller.decide.membership.UnfenceBroker;
import io.muster.log.v1.CauseKind;
import io.muster.rpc.v1.Registration;
import java.util.stream.IntStream;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** When the places of a broker are given to others though it comes back now and then. */
class AbsenceTest {
    private final Decider decider = Decider.cluster(4);
    private int starts;

    @BeforeEach
    void create() {
        decider.create("orders", 12, 2);
    }

    private void registers() {
        Registration record = Decider.record(2, "", 100, "again-" + ++starts);
        decider.run(new RegisterBroker(record, false));
    }

    private boolean isReplaced() {
        return decider.balance() > 0 && decider.lastBatch().getCause().getKind() == CauseKind.REPLACEMENT;
    }

    /** Shown: each registration restarted its absence, so a crash loop of one start a minute was never replaced. */
    @Test
    void aBrokerInACrashLoopIsReplacedAfterTheDelay() {
        decider.kill(2);
        for (int minute = 1; minute < 5; minute++) {
            decider.advance(60_000);
            registers();
            assertThat(isReplaced()).as("minute %d", minute).isFalse();
        }
        decider.advance(60_000);
        registers();
        assertThat(isReplaced()).isTrue();
    }

    @Test
    void aCrashLoopThatIsUnfencedForASecondEachTimeIsReplacedToo() {
        int minutes = 0;
        while (!isReplaced()) {
            decider.kill(2);
            decider.advance(59_000);
            registers();
            decider.run(new SetFence(io.muster.rpc.v1.SetBrokerFenceRequest.newBuilder()
                    .setId(2)
                    .setFenced(false)
                    .build()));
            decider.run(new UnfenceBroker(2, decider.epoch(2), "it is ready"));
            assertThat(decider.broker(2).isUnfenced()).isTrue();
            decider.advance(1000);
            decider.kill(2);
            assertThat(++minutes).isLessThan(8);
        }
        assertThat(minutes).isGreaterThanOrEqualTo(5);
    }

    @Test
    void aBrokerThatWorksForAsLongAsItWasAwayWasNeverAway() {
        for (int i = 0; i < 20; i++) {
            decider.run(new StopBroker(2, decider.epoch(2)));
            decider.agentsWork();
            decider.fence(2, CauseKind.GRACEFUL_STOP);
            decider.advance(60_000);
            assertThat(isReplaced()).isFalse();
            registers();
            decider.run(new UnfenceBroker(2, decider.epoch(2), "it is ready"));
            decider.advance(60_000);
        }
    }

    /** When all were away for long, the first that is ready is not given the places of the others. */
    @Test
    void aBrokerThatComesBackAfterALongAbsenceHasAMomentToBecomeReady() {
        decider.fence(2, CauseKind.SESSION_TIMEOUT);
        decider.advance(3_600_000);
        registers();
        decider.advance(29_000);
        assertThat(isReplaced()).isFalse();
        registers();
        decider.advance(1000);
        assertThat(isReplaced())
                .as("it registers again and again and is never ready")
                .isTrue();
    }

    @ParameterizedTest
    @ValueSource(ints = {2, 3})
    void brokersThatJoinWhileAnotherIsDownLeadEvenShares(int replicas) {
        Decider grown = Decider.cluster(3);
        grown.create("orders", 240, replicas);
        grown.kill(3);

        IntStream.rangeClosed(4, 11).forEach(id -> grown.join(Decider.record(id, "", 100, "first")));
        grown.settle();

        assertThat(IntStream.rangeClosed(1, 11)
                        .filter(id -> id != 3)
                        .map(id -> grown.image().work(id).leaders()))
                .allMatch(leaders -> Math.abs(leaders - 24) <= 2);
        assertThat(grown.image().work(3).replicas()).isEqualTo(80 * replicas);
    }

    @Test
    void aBrokerThatIsDownInAnEvenClusterMovesNothingElse() {
        decider.settle();
        decider.kill(2);

        assertThat(decider.balance()).isZero();
    }
}
