package io.muster.controller.lease;

import static org.assertj.core.api.Assertions.assertThat;

import io.muster.rpc.v1.BrokerPromise;
import io.muster.rpc.v1.PromiseReport;
import io.muster.rpc.v1.VoterSet;
import java.util.Arrays;
import java.util.List;
import java.util.Map;
import java.util.function.Consumer;
import java.util.stream.Collectors;
import org.junit.jupiter.api.Test;

class VoterReportsTest {
    private static final long MS = 1_000_000;

    private static PromiseReport.Builder report(String voter, long leftMs) {
        return PromiseReport.newBuilder()
                .setRaftId(voter)
                .setAppliedOffset(100)
                .setVoters(VoterSet.newBuilder().addAllRaftIds(List.of("a", "b", "c")))
                .setVotersVersion(5)
                .setDurable(true)
                .setListeningMs(60_000)
                .setLongestPromiseMs(leftMs)
                .addBrokers(BrokerPromise.newBuilder()
                        .setBrokerId(1)
                        .setBrokerEpoch(7)
                        .setSilenceMs(9000)
                        .setWithdrawalOffset(90)
                        .setPromiseLeftMs(leftMs));
    }

    private static VoterReports with(PromiseReport.Builder... others) {
        return new VoterReports(
                ReceivedReport.of(report("a", 0).build(), 0),
                Arrays.stream(others)
                        .collect(Collectors.toMap(
                                PromiseReport.Builder::getRaftId, other -> ReceivedReport.of(other.build(), 0))));
    }

    @Test
    void aLeaseIsOverWhenThePromisesOfAMajorityAre() {
        assertThat(with().expiry(1, 7)).isEmpty();
        assertThat(with(report("b", 800), report("c", 300)).expiry(1, 7))
                .contains(new VoterReports.Expiry(90, 300 * MS));
    }

    @Test
    void onlyADurableReportOfTheSameWithdrawalAndVotersCounts() {
        Map<String, Consumer<PromiseReport.Builder>> faults = Map.of(
                "not durable", other -> other.setDurable(false),
                "not a voter", other -> other.setRaftId("d"),
                "other voters", other -> other.getVotersBuilder().addRaftIds("d"),
                "an earlier, equal set", other -> other.setVotersVersion(1),
                "other log", other -> other.setLogId(9),
                "other generation", other -> other.setAppliedOffset(Long.MAX_VALUE / 2),
                "other epoch", other -> other.getBrokersBuilder(0).setBrokerEpoch(6),
                "no withdrawal", other -> other.getBrokersBuilder(0).clearWithdrawalOffset(),
                "earlier withdrawal", other -> other.getBrokersBuilder(0).setWithdrawalOffset(80));
        faults.forEach((name, fault) -> {
            PromiseReport.Builder other = report("b", 0);
            assertThat(with(other).expiry(1, 7)).isPresent();
            fault.accept(other);
            assertThat(with(other).expiry(1, 7)).as(name).isEmpty();
        });
    }

    @Test
    void theBoundFallsOnlyWhenAMajorityHasTheNewTermsAndNoLongerPromise() {
        assertThat(with(report("b", 3000)).arePromisesWithin(3000, 99)).isTrue();
        assertThat(with(report("b", 3001)).arePromisesWithin(3000, 99)).isFalse();
        assertThat(with(report("b", 0).setAppliedOffset(99)).arePromisesWithin(3000, 99))
                .isFalse();
    }

    @Test
    void oneVoterSufficesIfTheBrokerTellsItOfARenewal() {
        PromiseReport.Builder other = report("b", 0);
        other.getBrokersBuilder(0).setSilenceMs(100);
        assertThat(with(other).heardNs(1, 7, 0)).isEqualTo(-9000 * MS);

        other.getBrokersBuilder(0).setLeaseAgeMs(600);
        assertThat(with(other).heardNs(1, 7, 0)).isEqualTo(-600 * MS);
    }
}
