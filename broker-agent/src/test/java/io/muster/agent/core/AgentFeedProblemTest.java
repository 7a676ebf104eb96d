package io.muster.agent.core;

import static io.muster.agent.core.AgentRig.ME;
import static org.assertj.core.api.Assertions.assertThat;

import io.muster.metadata.image.Applied;
import org.junit.jupiter.api.Test;

class AgentFeedProblemTest {
    private final AgentRig rig = new AgentRig().leading(1, ME);

    private void passBehindTheController(long ms) {
        for (long left = ms; left > 0; left -= 100) {
            rig.pass(100);
            rig.renew(rig.renewal(rig.heartbeat().getSequence())
                    .setCommittedOffset(rig.log.image().nextOffset()));
        }
    }

    @Test
    void aBrokerWithALeaseSaysSoAfterThreeSessionTimeoutsWithoutMetadata() {
        Applied missed = rig.log.setProperty("orders", "retention", "7d");

        passBehindTheController(3 * rig.settings.sessionTimeoutMs() - 500);
        assertThat(rig.core.feedProblem()).isEmpty();
        passBehindTheController(2_000);
        assertThat(rig.core.feedProblem()).contains("has received no metadata");
        assertThat(rig.heartbeats())
                .anyMatch(heartbeat ->
                        !heartbeat.getStatus().getVitals().getFeedProblem().isEmpty());

        rig.apply(missed);
        assertThat(rig.core.feedProblem()).isEmpty();
    }
}
