package io.muster.agent.core;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import ch.qos.logback.classic.Level;
import ch.qos.logback.classic.Logger;
import ch.qos.logback.classic.spi.ILoggingEvent;
import ch.qos.logback.core.read.ListAppender;
import io.muster.agent.Ownership;
import io.muster.agent.core.report.LoadMeter;
import io.muster.rpc.v1.Heartbeat;
import io.muster.rpc.v1.LoadReport;
import java.util.ArrayList;
import java.util.List;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.slf4j.LoggerFactory;

/** What the application says about the load of its partitions reaches the controller, in steps and seldom. */
class AgentLoadTest {
    private static final int INTERVAL_MS = 60_000;

    private final AgentRig rig = new AgentRig().leading(3, AgentRig.ME);
    private int seen;

    /** "number=load" of what was told since the last question. */
    private List<String> told() {
        List<Heartbeat> all = rig.heartbeats();
        List<String> told = new ArrayList<>();
        for (Heartbeat heartbeat : all.subList(seen, all.size())) {
            for (LoadReport report : heartbeat.getLoadsList()) {
                report.getPartitions().getPartitionsList().forEach(p -> told.add(p + "=" + report.getLoad()));
            }
        }
        seen = all.size();
        return told;
    }

    /** Lets time pass, while the controller answers. */
    private void pass(int ms) {
        for (int passed = 0; passed < ms; passed += 500) {
            rig.pass(500);
            rig.renew();
        }
    }

    @Test
    void aLoadIsToldWhenItHasLastedAndOnlyOnce() {
        rig.core.ownerships().get(1).reportLoad(7);
        pass(INTERVAL_MS / 2);
        assertThat(told()).isEmpty();
        pass(INTERVAL_MS);
        assertThat(told()).containsExactly("1=673");
        pass(5 * INTERVAL_MS);
        assertThat(told()).isEmpty();
    }

    @Test
    void aShortPeakIsNotTold() {
        Ownership ownership = rig.core.ownerships().get(0);
        ownership.reportLoad(1);
        pass(2 * INTERVAL_MS);
        assertThat(told()).containsExactly("0=100");
        ownership.reportLoad(2);
        pass(INTERVAL_MS / 16);
        ownership.reportLoad(1);
        pass(2 * INTERVAL_MS);
        assertThat(told()).isEmpty();
    }

    @Test
    void aLoadNearTheBorderOfTwoStepsDoesNotGoBackAndForth() {
        Ownership ownership = rig.core.ownerships().get(0);
        ownership.reportLoad(2);
        pass(2 * INTERVAL_MS);
        assertThat(told()).containsExactly("0=200");
        for (int i = 0; i < 10; i++) {
            ownership.reportLoad(i % 2 == 0 ? 1.7 : 2.35);
            pass(2 * INTERVAL_MS);
        }
        assertThat(told()).isEmpty();
    }

    @Test
    void theNextControllerIsToldAgain() {
        rig.core.ownerships().get(2).reportLoad(0);
        pass(2 * INTERVAL_MS);
        assertThat(told()).containsExactly("2=25");
        rig.core.disconnected(rig.stream, "the controller died", rig.nowNs);
        rig.renewAfterReconnect();
        pass(2 * INTERVAL_MS);
        assertThat(told()).containsExactly("2=25");
    }

    @Test
    void theNextControllerIsToldTheSameStep() {
        Ownership ownership = rig.core.ownerships().get(0);
        ownership.reportLoad(2);
        pass(2 * INTERVAL_MS);
        ownership.reportLoad(1.7);
        pass(2 * INTERVAL_MS);
        rig.core.disconnected(rig.stream, "the controller died", rig.nowNs);
        rig.renewAfterReconnect();
        pass(2 * INTERVAL_MS);
        assertThat(told()).containsExactly("0=200", "0=200");
    }

    @Test
    void aStepIsKeptUntilTheLoadDiffersByAFifth() {
        Ownership ownership = rig.core.ownerships().get(0);
        ownership.reportLoad(7);
        pass(2 * INTERVAL_MS);

        assertThat(told()).containsExactly("0=673");

        for (double load : new double[] {8, 5.7}) {
            ownership.reportLoad(load);
            pass(3 * INTERVAL_MS);
        }
        assertThat(told()).isEmpty();
        ownership.reportLoad(8.2);
        pass(3 * INTERVAL_MS);
        assertThat(told()).containsExactly("0=800");
    }

    @Test
    void aPartitionThatReportsOneBecomesNormalAgain() {
        Ownership ownership = rig.core.ownerships().get(0);
        ownership.reportLoad(1.19);
        pass(2 * INTERVAL_MS);
        ownership.reportLoad(1);
        pass(2 * INTERVAL_MS);
        assertThat(told()).containsExactly("0=119", "0=100");
    }

    @Test
    void burstsCountForTheirDurationHoweverOftenTheyAreReported() {
        Ownership ownership = rig.core.ownerships().get(0);
        for (int ms = 0; ms < 3 * INTERVAL_MS; ms += 500) {
            ownership.reportLoad(2);
            rig.pass(100);
            for (int i = 0; i < 20; i++) {
                ownership.reportLoad(7);
            }
            rig.pass(100);
            ownership.reportLoad(1.0 / 3);
            rig.pass(300);
            rig.renew();
        }
        assertThat(told()).containsExactly("0=200");
    }

    @ParameterizedTest
    @CsvSource({
        "2500, 900, 'is 2500, which is clamped to 64'",
        "0.02, 0, 'is 0.02, which is clamped to 0.25'",
        "64, 0.01,",
        "0, 0,"
    })
    void theLogWarnsOnceOfClampedReports(double heaviest, double other, @Nullable String warning) {
        Logger logger = (Logger) LoggerFactory.getLogger(LoadMeter.class);
        ListAppender<ILoggingEvent> lines = new ListAppender<>();
        lines.start();
        logger.addAppender(lines);
        logger.setLevel(Level.WARN);
        try {
            rig.core.ownerships().get(0).reportLoad(heaviest);
            rig.core.ownerships().get(1).reportLoad(other);
            pass(3 * INTERVAL_MS);
        } finally {
            logger.setLevel(null);
            logger.detachAppender(lines);
        }
        assertThat(lines.list)
                .hasSize(warning == null ? 0 : 1)
                .allMatch(line -> line.getFormattedMessage().contains("for orders " + warning));
    }

    @Test
    void nonsenseIsRefused() {
        Ownership ownership = rig.core.ownerships().get(0);
        for (double load : new double[] {-1, Double.NaN, Double.POSITIVE_INFINITY}) {
            assertThatThrownBy(() -> ownership.reportLoad(load))
                    .isInstanceOf(IllegalArgumentException.class)
                    .hasMessageContaining("report 0 or more, where 1 is normal");
        }
    }
}
