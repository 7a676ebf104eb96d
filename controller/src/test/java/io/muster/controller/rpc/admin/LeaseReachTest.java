package io.muster.controller.rpc.admin;

import static org.assertj.core.api.Assertions.assertThat;

import io.muster.metadata.log.VoterSeat;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;

class LeaseReachTest {
    private static List<VoterSeat> voters(int... ids) {
        return IntStream.of(ids)
                .mapToObj(id -> new VoterSeat("v" + id, id, "host:" + id))
                .toList();
    }

    @Test
    void aSecondVoterMustHearEveryBroker() {
        assertThat(LeaseReach.objection(
                                Set.of(7, 8), Map.of("v1", Set.of(7, 8), "v2", Set.of(7)), voters(1), voters(1, 2))
                        .orElseThrow())
                .contains("broker 8 would", "of node 2,");
        assertThat(LeaseReach.objection(Set.of(7), Map.of("v1", Set.of(7), "v2", Set.of(7)), voters(1), voters(1, 2)))
                .isEmpty();
    }

    @Test
    void aVoterThatIsDownMayBeRemovedButCannotBeReliedOn() {
        Map<String, Set<Integer>> heard = Map.of("v1", Set.of(7), "v2", Set.of(7), "v4", Set.of());

        assertThat(LeaseReach.objection(Set.of(7), heard, voters(1, 2, 3), voters(1, 2)))
                .isEmpty();
        assertThat(LeaseReach.objection(Set.of(7), heard, voters(1, 2, 3), voters(1, 3)))
                .isPresent();
        assertThat(LeaseReach.objection(Set.of(7), heard, voters(1, 2, 3), voters(1, 2, 3, 4))
                        .orElseThrow())
                .contains("nodes 3, 4");
    }

    @Test
    void aBrokerThatReachesOnlyTheControllerPreventsNoVoterChange() {
        Map<String, Set<Integer>> heard = Map.of("v1", Set.of(7), "v2", Set.of(), "v3", Set.of());

        assertThat(LeaseReach.objection(Set.of(7), heard, voters(1, 2, 3), voters(1, 2)))
                .isEmpty();
    }
}
