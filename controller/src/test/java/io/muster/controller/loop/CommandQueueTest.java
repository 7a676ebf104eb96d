package io.muster.controller.loop;

import static org.assertj.core.api.Assertions.assertThat;

import io.muster.controller.Note;
import io.muster.controller.decide.handover.ExpiredLease;
import io.muster.controller.decide.handover.LeaseOver;
import io.muster.controller.decide.membership.FenceBroker;
import io.muster.log.v1.CauseKind;
import java.util.List;
import java.util.OptionalLong;
import org.junit.jupiter.api.Test;

class CommandQueueTest {
    private final CommandQueue queue = new CommandQueue(2);

    private static PendingCommand<Long> command(boolean isFencing) {
        return new PendingCommand<>(new Note("a"), 0, isFencing);
    }

    @Test
    void aCallerCountsOnceFromItsWayToTheLoopUntilItsTurn() {
        assertThat(queue.enter(new Note("any"))).isTrue();
        assertThat(queue.enter(new Note("any"))).isTrue();
        assertThat(queue.enter(new Note("any"))).as("both are on their way").isFalse();
        queue.add(command(false));
        queue.add(command(false));
        assertThat(queue.enter(new Note("any"))).as("both wait in the loop").isFalse();
        assertThat(queue.size()).isEqualTo(2);
        queue.next();
        assertThat(queue.enter(new Note("any"))).isTrue();
        queue.leave();
        assertThat(queue.size()).isEqualTo(1);
    }

    @Test
    void dutiesGoBeforeCallersAndWhatIsLeftOfDecisionsTakesTurnsBesideThem() {
        PendingCommand<Long> caller = command(false);
        PendingCommand<Long> duty = command(false);
        PendingCommand<Long> rest = command(false);
        PendingCommand<Long> another = command(false);
        queue.enter(new Note("any"));
        queue.add(caller);
        queue.addUrgent(duty);
        queue.addRest(rest);
        queue.addRest(another);
        assertThat(List.of(queue.next(), queue.next())).containsExactly(duty, caller);
        assertThat(queue.hasNext()).isFalse();
        assertThat(queue.hasPatient()).isTrue();
        assertThat(queue.nextRest()).isSameAs(rest);
        queue.addRest(rest);
        assertThat(queue.nextRest()).isSameAs(another);
        assertThat(queue.nextRest()).isSameAs(rest);
        assertThat(queue.nextRest()).isNull();
        assertThat(queue.hasPatient()).isFalse();
    }

    @Test
    void thePiecesOfAFenceDoNotWaitForThoseOfOtherDecisions() {
        PendingCommand<Long> other = command(false);
        PendingCommand<Boolean> fence =
                new PendingCommand<>(new FenceBroker(1, 1, CauseKind.GRAY_FAILURE, "resumed"), 0, false);
        queue.addRest(other);
        for (int piece = 0; piece < 2; piece++) {
            queue.addRest(fence);
            assertThat(queue.nextRest()).isSameAs(fence);
        }

        assertThat(queue.nextRest()).isSameAs(other);
    }

    @Test
    void thePiecesOfAGrantAfterALeaseDoNotWaitEither() {
        LeaseOver over = new LeaseOver(new ExpiredLease(1, 1, OptionalLong.of(2)), "it was not renewed");
        PendingCommand<Boolean> grant = new PendingCommand<>(over, 0, false);
        queue.addRest(command(false));
        queue.addRest(grant);

        assertThat(queue.nextRest()).isSameAs(grant);
    }

    @Test
    void fencingIsTakenOutWhereverItWaits() {
        PendingCommand<Long> urgent = command(true);
        PendingCommand<Long> again = command(true);
        PendingCommand<Long> other = command(false);
        queue.addUrgent(urgent);
        queue.putBack(List.of(again, other));
        assertThat(queue.removeFencing()).containsExactly(urgent, again);
        assertThat(queue.size()).isEqualTo(1);
        assertThat(queue.removeAll()).containsExactly(other);
        assertThat(queue.size()).isZero();
    }
}
