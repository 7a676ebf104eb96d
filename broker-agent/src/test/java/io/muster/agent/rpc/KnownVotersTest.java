package io.muster.agent.rpc;

import static org.assertj.core.api.Assertions.assertThat;

import io.muster.client.locate.VoterView;
import io.muster.rpc.v1.ControllerNotice;
import java.util.List;
import org.junit.jupiter.api.Test;

class KnownVotersTest {
    private final VoterView view = new VoterView(List.of("a:1"));
    private long generation = 1;
    private final KnownVoters voters = new KnownVoters(view, () -> generation);

    private static ControllerNotice naming(long generation, int voter, String endpoint) {
        return ControllerNotice.newBuilder()
                .setGeneration(generation)
                .putVoters(voter, endpoint)
                .build();
    }

    @Test
    void theVotersOfAnOlderGenerationAreForgottenAndStayIgnored() {
        voters.update(List.of(naming(1, 2, "old:1")), 0);
        assertThat(view.endpoints()).containsExactly("a:1", "old:1");

        generation = 2;
        voters.update(List.of(naming(1, 2, "old:1"), naming(2, 3, "new:1")), 0);

        assertThat(view.endpoints()).containsExactly("a:1", "new:1");
        assertThat(voters.wanted(_ -> -1)).containsExactly("a:1", "new:1");
    }
}
