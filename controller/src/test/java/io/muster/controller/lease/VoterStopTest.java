package io.muster.controller.lease;

import static org.assertj.core.api.Assertions.assertThat;

import io.muster.controller.Rig;
import io.muster.metadata.image.MetadataImage;
import io.muster.rpc.v1.PromiseReport;
import io.muster.rpc.v1.VoterSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import org.junit.jupiter.api.Test;

/** Voter 3 was replaced by voter 4, which is now to stop. Voter 1 is the controller. */
class VoterStopTest {
    private static final List<String> BEFORE = List.of("1", "2", "3");
    private static final List<String> AFTER = List.of("1", "2", "4");

    private final MetadataImage image = new Rig().lead().log.image();

    @Test
    void aVoterThatStillNeedsTheOldVotersDoesNotCount() {
        assertThat(objection(AFTER)).isEmpty();
        assertThat(objection(BEFORE)).get().asString().contains("voter 2");
    }

    private Optional<String> objection(List<String> appliedByVoter2) {
        VoterReports reports =
                new VoterReports(report(1, AFTER), Map.of("2", report(2, appliedByVoter2), "4", report(4, AFTER)));
        return new VoterStop(image, Set.of(1, 2, 4), List.of(4), reports.since(0)).objection();
    }

    private ReceivedReport report(int voter, List<String> voters) {
        PromiseReport.Builder report = PromiseReport.newBuilder()
                .setRaftId(Integer.toString(voter))
                .setVoterId(voter)
                .setAppliedOffset(image.nextOffset())
                .setVoters(VoterSet.newBuilder().addAllRaftIds(voters));
        return ReceivedReport.of(report.build(), 0);
    }
}
