package io.muster.cli.command.restart;

import static org.assertj.core.api.Assertions.assertThat;

import io.muster.cli.output.ExitCodes;
import io.muster.client.restart.RestartPlan;
import io.muster.client.restart.RestartReport;
import io.muster.client.restart.RestartReport.End;
import io.muster.log.v1.OperationState;
import io.muster.rpc.v1.BrokerInfo;
import io.muster.rpc.v1.OperationInfo;
import java.io.PrintWriter;
import java.io.StringWriter;
import java.util.List;
import java.util.Optional;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;

class RestartSummaryTest {
    private static final RestartPlan FOUR = new RestartPlan(
            IntStream.rangeClosed(1, 4)
                    .mapToObj(id -> List.of(BrokerInfo.newBuilder().setId(id).build()))
                    .toList(),
            List.of(),
            4);

    private final StringWriter out = new StringWriter();
    private final StringWriter err = new StringWriter();

    private int tell(RestartReport report, String... arguments) {
        return new RestartSummary(FOUR, report, List.of(9), List.of(arguments))
                .tell(new PrintWriter(out), new PrintWriter(err));
    }

    @Test
    void aMissingBrokerIsToBeStartedBeforeTheCommandThatGoesOn() {
        OperationInfo maintenance = OperationInfo.newBuilder()
                .setId(55)
                .addBrokers(2)
                .setState(OperationState.RUNNING)
                .setLeftMs(50_000)
                .build();
        RestartReport report = new RestartReport(
                End.NOT_BACK, "After 20 s, broker 2 is away.", List.of(1, 2), List.of(2), Optional.of(maintenance));

        int code = tell(report, "restart", "run", "--skip", "9", "--exec", "it's {id}", "--skip=9", "--timeout", "20s");

        assertThat(code).isEqualTo(ExitCodes.UNHEALTHY);
        assertThat(out.toString()).isEmpty();
        assertThat(err.toString().lines())
                .containsExactly(
                        "muster: After 20 s, broker 2 is away.",
                        "Restarted so far: broker 1.",
                        "The replicas of broker 2 are not replaced for another 50s, until maintenance 55 expires."
                                + " Once the cluster is healthy, cancel it with 'muster operations cancel 55'.",
                        "Start broker 2 manually, then continue with the other 2 brokers: muster restart run --exec"
                                + " 'it'\\''s {id}' --timeout 20s --skip 1,2,9");
    }

    @Test
    void afterTheLastBrokerThereIsNothingToGoOnWith() {
        int code = tell(
                new RestartReport(End.INTERRUPTED, "Interrupted.", List.of(1, 2, 3, 4), List.of(), Optional.empty()));

        assertThat(code).isEqualTo(ExitCodes.INTERRUPTED);
        assertThat(err.toString().lines())
                .containsExactly(
                        "muster: Interrupted.",
                        "Restarted so far: brokers 1, 2, 3, 4.",
                        "No other broker is left to restart.");
    }

    @Test
    void whatDidNothingIsToBeTriedAgain() {
        int code = tell(
                new RestartReport(End.NOT_RESTARTED, "Exit code 1.", List.of(), List.of(), Optional.empty()),
                "restart",
                "run",
                "--exec",
                "x");

        assertThat(code).isEqualTo(ExitCodes.FAILED);
        assertThat(err.toString().lines())
                .containsExactly(
                        "muster: Exit code 1.",
                        "No broker was restarted. Try again with: muster restart run --exec x --skip 9");
    }

    @Test
    void successIsOneLine() {
        int code = tell(new RestartReport(End.DONE, "", List.of(1, 2, 3, 4), List.of(), Optional.empty()));

        assertThat(code).isZero();
        assertThat(out.toString().lines()).containsExactly("4 brokers restarted.");
        assertThat(err.toString()).isEmpty();
    }
}
