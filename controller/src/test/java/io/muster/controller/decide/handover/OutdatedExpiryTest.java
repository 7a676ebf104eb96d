package io.muster.controller.decide.handover;

import static org.assertj.core.api.Assertions.assertThat;

import io.muster.controller.decide.Command;
import io.muster.controller.decide.Decider;
import io.muster.controller.decide.membership.FenceBroker;
import io.muster.controller.decide.membership.Flapping;
import io.muster.controller.decide.membership.UnfenceBroker;
import io.muster.log.v1.BrokerState;
import io.muster.log.v1.CauseKind;
import java.util.Objects;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.EnumSource;

/**
 * A broker can be unfenced and get a new lease between two pieces of a decision that rests on the
 * expiry of its previous one. The remaining pieces must not reassign its new work.
 */
class OutdatedExpiryTest {
    enum Interrupted {
        LEASE_OVER,
        FENCE,
        RESUMED_FENCE
    }

    private final Decider decider = Decider.cluster(3).withLeaseTerms();

    /** Decides the first piece, and returns the rest. */
    private Command<Boolean> begin(Interrupted decision) {
        decider.create("orders", 90, 2);
        decider.pieceBytes(40);
        Command<Boolean> command = switch (decision) {
            case LEASE_OVER -> {
                decider.run(byOperator());
                yield new LeaseOver(decider.expiredLease(1), "it ran out");
            }
            case FENCE -> forSilence(decider.withdrawLease(1));
            case RESUMED_FENCE -> {
                assertThat(decider.runOnePiece(byOperator())).isNotNull();
                yield forSilence(decider.expiredLease(1));
            }
        };
        return Objects.requireNonNull(decider.runOnePiece(command));
    }

    private FenceBroker byOperator() {
        return new FenceBroker(1, decider.epoch(1), CauseKind.OPERATOR, "requested");
    }

    private FenceBroker forSilence(ExpiredLease lease) {
        return new FenceBroker(1, decider.epoch(1), CauseKind.SESSION_TIMEOUT, "silent", Flapping.DEFAULTS, lease);
    }

    private void rejoinWithNewWork() {
        decider.run(byOperator());
        assertThat(decider.run(new UnfenceBroker(1, decider.epoch(1), "it is ready")))
                .isTrue();
        decider.create("new", 90, 2);
        assertThat(decider.image().work(1).leaders()).isPositive();
    }

    private int owned() {
        return decider.image().work(1).leaders() + decider.image().work(1).releasingCount();
    }

    @ParameterizedTest
    @CsvSource({
        "LEASE_OVER,UNFENCED", "LEASE_OVER,FENCING", "LEASE_OVER,FENCED",
        "FENCE,UNFENCED", "FENCE,FENCING", "FENCE,FENCED",
        "RESUMED_FENCE,UNFENCED", "RESUMED_FENCE,FENCING", "RESUMED_FENCE,FENCED"
    })
    void theRestTakesNothingAfterANewLease(Interrupted decision, BrokerState state) {
        Command<Boolean> rest = begin(decision);
        rejoinWithNewWork();
        if (state == BrokerState.FENCING) {
            decider.runOnePiece(byOperator());
        } else if (state == BrokerState.FENCED) {
            decider.run(byOperator());
        }
        assertThat(decider.broker(1).state()).isEqualTo(state);
        int owned = owned();

        assertThat(decider.run(rest)).isFalse();
        assertThat(owned()).isEqualTo(owned);
    }

    @ParameterizedTest
    @EnumSource
    void otherwiseItTakesEverything(Interrupted decision) {
        decider.run(begin(decision));

        assertThat(owned()).isZero();
    }

    @Test
    void theExpiryOfTheNewLeaseCoversAllWork() {
        begin(Interrupted.LEASE_OVER);
        rejoinWithNewWork();
        decider.run(byOperator());

        decider.run(new LeaseOver(decider.expiredLease(1), "it ran out"));

        assertThat(owned()).isZero();
    }
}
