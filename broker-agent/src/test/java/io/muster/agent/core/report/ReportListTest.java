package io.muster.agent.core.report;

import static org.assertj.core.api.Assertions.assertThat;

import io.muster.agent.Partition;
import io.muster.agent.core.replica.LocalReplica;
import org.junit.jupiter.api.Test;

class ReportListTest {
    private static final long SECOND = 1_000_000_000L;

    private static ReportList sent(ReportList list, int reports) {
        for (int i = 0; i < reports; i++) {
            list.update(new LocalReplica(new Partition("r", 1, i)), true);
        }
        assertThat(list.take(reports, 0)).hasSize(reports);
        return list;
    }

    @Test
    void aFewReportsAreRepeatedAfterASecond() {
        ReportList list = sent(new ReportList(1000), 10);
        assertThat(list.take(100, SECOND - 1)).isEmpty();
        assertThat(list.take(100, SECOND)).hasSize(10);
    }

    @Test
    void manyReportsGiveTheControllerMoreTime() {
        ReportList list = sent(new ReportList(1000), 10_000);
        assertThat(list.take(10_000, 10 * SECOND)).isEmpty();
        assertThat(list.take(10_000, 11 * SECOND)).hasSize(10_000);
    }

    @Test
    void aNewSessionGetsAllAtOnce() {
        ReportList list = sent(new ReportList(1000), 10_000);
        list.repeatAll();
        assertThat(list.take(10_000, 0)).hasSize(10_000);
    }

    /** Positions for an unclean election expire at the controller after five seconds. */
    @Test
    void withoutALimitAllAreRepeatedEachSecond() {
        assertThat(sent(new ReportList(), 6_000).take(6_000, SECOND)).hasSize(6_000);
    }
}
