package io.muster.controller.duties;

import static org.assertj.core.api.Assertions.assertThat;

import io.muster.controller.decide.Decider;
import io.muster.controller.decide.resource.DeleteUnusedNames;
import io.muster.controller.decide.resource.EnterElection;
import io.muster.controller.decide.resource.LeaveElections;
import io.muster.rpc.v1.EntryRef;
import java.time.Duration;
import java.util.List;
import org.junit.jupiter.api.Test;

class UnusedNamesDutyTest {
    private final Decider decider = Decider.cluster(1);
    private final CountingQueue queue = new CountingQueue(DeleteUnusedNames.class);
    private final UnusedNamesDuty duty = new UnusedNamesDuty(new DutyCommands(queue), 0);
    private long entries;
    private int minutes;

    private void useOnce(String name) {
        EntryRef entry = EntryRef.newBuilder().setName(name).setId(++entries).build();
        decider.run(new EnterElection(1, decider.epoch(1), entry));
        decider.run(new LeaveElections(1, decider.epoch(1), List.of(entry)));
        decider.agentsWork();
    }

    private void passUntil(int minute) {
        for (; minutes <= minute; minutes++) {
            duty.run(decider.image(), Duration.ofMinutes(minutes).toNanos());
            queue.submitted.forEach(decider::run);
            queue.submitted.clear();
        }
    }

    @Test
    void aNameGoesAnHourAfterItsLastUse() {
        useOnce("once");
        useOnce("twice");
        passUntil(29);
        useOnce("twice");

        passUntil(59);
        assertThat(queue.rounds).isZero();
        passUntil(60);
        assertThat(decider.image().resource("once")).isEmpty();
        passUntil(89);
        assertThat(decider.image().resource("twice")).isPresent();
        passUntil(90);
        assertThat(decider.image().resources()).isEmpty();
    }
}
