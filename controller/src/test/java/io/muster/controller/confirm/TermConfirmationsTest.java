package io.muster.controller.confirm;

import static org.assertj.core.api.Assertions.assertThat;

import io.muster.metadata.image.Generation;
import io.muster.metadata.image.MetadataImage;
import io.muster.metadata.log.VoterView;
import io.muster.rpc.v1.PromiseReport;
import java.util.List;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;

/** Voter 1 leads in term 4, and the time is 100. */
class TermConfirmationsTest {
    private final TermConfirmations confirmations = new TermConfirmations();

    private static PromiseReport.Builder report(String voter) {
        return PromiseReport.newBuilder().setRaftId(voter).setTerm(4);
    }

    private long age(String... sets) {
        List<List<String>> voters =
                Stream.of(sets).map(set -> List.of(set.split(","))).toList();
        return confirmations.ageNs(new VoterView(1, "1", MetadataImage.EMPTY, voters, 0, 0, true), 4, 100);
    }

    @Test
    void theAgeIsThatOfTheNewestMajorityOfEveryVoterSet() {
        confirmations.add(report("2").build(), 90);
        confirmations.add(report("2").build(), 10);
        confirmations.add(report("3").build(), 70);

        assertThat(age("1")).isZero();
        assertThat(age("1,2,3")).isEqualTo(10);
        assertThat(age("1,2,3,4")).isEqualTo(30);
        assertThat(age("1,2,3", "1,3,4")).isEqualTo(30);
        assertThat(age("1,2,3", "2,4,5")).isEqualTo(Long.MAX_VALUE);
    }

    @Test
    void anotherTermLogOrGenerationConfirmsNothing() {
        for (var other : List.of(
                report("2").setTerm(5),
                report("2").clearTerm(),
                report("2").setLogId(9),
                report("2").setAppliedOffset(Generation.firstOffset(7)))) {
            confirmations.add(other.build(), 90);
            assertThat(age("1,2,3")).as("%s", other).isEqualTo(Long.MAX_VALUE);
        }
    }
}
