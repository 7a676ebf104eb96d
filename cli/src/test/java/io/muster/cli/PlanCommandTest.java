package io.muster.cli;

import static org.assertj.core.api.Assertions.assertThat;

import com.google.gson.JsonParser;
import io.muster.cli.output.ExitCodes;
import io.muster.log.v1.OperationKind;
import io.muster.log.v1.OperationState;
import io.muster.rpc.v1.BrokerLoad;
import io.muster.rpc.v1.ForecastReply;
import io.muster.rpc.v1.OperationInfo;
import io.muster.rpc.v1.ReplicaMove;
import io.muster.rpc.v1.StartOperationRequest;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

/** {@code muster plan apply}, against a controller that answers as told. */
class PlanCommandTest extends ControllerCommandTest {
    private static final ForecastReply FORECAST = ForecastReply.newBuilder()
            .addMoves(ReplicaMove.newBuilder()
                    .setResource("orders")
                    .setPartition(3)
                    .setFrom(4)
                    .setTo(2))
            .setMoveCount(1)
            .setLeaderChanges(1)
            .addBrokers(BrokerLoad.newBuilder().setId(4).setReplicasBefore(1))
            .addBrokers(BrokerLoad.newBuilder().setId(2).setReplicasAfter(1))
            .build();

    @TempDir
    Path dir;

    @BeforeEach
    void start() {
        controller.forecast = FORECAST;
        controller.looks.add(OperationInfo.newBuilder()
                .setId(71)
                .setKind(OperationKind.DRAIN)
                .setState(OperationState.DONE)
                .setTotal(1)
                .setDone(1)
                .build());
    }

    private String saved(String change) throws IOException {
        Outcome plan = muster(change + " --dry-run -o json");
        assertThat(plan.code()).as(plan.err()).isZero();
        return file(plan.out());
    }

    private String file(String text) throws IOException {
        return Files.writeString(dir.resolve("plan.json"), text).toString();
    }

    private void assertRefused(Outcome outcome, int code, String why) {
        assertThat(outcome.code()).as(outcome.out()).isEqualTo(code);
        assertThat(outcome.out()).isEmpty();
        assertThat(outcome.err().lines())
                .singleElement()
                .asString()
                .startsWith("muster: ")
                .contains(why);
        assertThat(outcome.err()).doesNotContain("Exception");
        assertThat(controller.started).isEmpty();
    }

    @Test
    void aSavedDryRunIsCarriedOutAndFollowed() throws IOException {
        String plan = saved("brokers drain 4 --reason hot");
        controller.offset.set(90); // the log has gone on, for reasons that do not matter

        Outcome outcome = muster("plan apply " + plan);

        assertThat(outcome.code()).as(outcome.err()).isZero();
        assertThat(outcome.out().lines())
                .containsExactly("The operation began (operation 71)", "1 of 1 moved; operation 71 is DONE.");
        StartOperationRequest sent = controller.started.get(0);
        assertThat(sent.getBrokersList()).containsExactly(4);
        assertThat(sent.getReason()).isEqualTo("hot");
        assertThat(sent.getOptions().getDryRun()).isFalse();
        assertThat(sent.getOptions().getExpectedOffset()).isEqualTo(90);
        assertThat(muster("plan apply --detach " + plan).out())
                .isEqualToIgnoringNewLines("The operation began (operation 71)");
    }

    @Test
    void aLogThatGoesOnMeanwhileIsLookedAtAgain() throws IOException {
        String plan = saved("brokers drain 4");
        controller.interruptions.set(3);

        assertThat(muster("plan apply " + plan).code()).isZero();
        assertThat(controller.started).hasSize(1);
        controller.started.clear();
        controller.interruptions.set(1000);
        assertRefused(muster("plan apply " + plan), ExitCodes.FAILED, "The log is at");
    }

    @Test
    void whatWouldComeOutDifferentlyIsRefused() throws IOException {
        String plan = saved("brokers drain 4");
        controller.forecast = FORECAST.toBuilder().setMoveCount(2).build();
        assertRefused(
                muster("plan apply " + plan),
                ExitCodes.FAILED,
                "the number of replicas that move would be 2, not 1; make a new plan with '--dry-run -o json'.");
        controller.forecast = FORECAST.toBuilder()
                .setMoves(0, FORECAST.getMoves(0).toBuilder().setTo(3))
                .build();
        assertRefused(
                muster("plan apply " + plan),
                ExitCodes.FAILED,
                "a replica of orders/3 would move from broker 4 to broker 3, which was not planned");
        controller.forecast = FORECAST.toBuilder()
                .setLeaderChanges(0)
                .addProblems("orders/3 would have no leader.")
                .build();
        assertRefused(muster("plan apply " + plan), ExitCodes.FAILED, "('orders/3 would have no leader.')");
        assertRefused(muster("plan apply --dry-run " + plan), ExitCodes.FAILED, "would be 0, not 1");
    }

    @Test
    void aDryRunShowsThePlanAsOfNow() throws IOException {
        String plan = saved("brokers drain 4");
        controller.offset.set(90);

        assertThat(muster("plan apply --dry-run " + plan).out()).contains("Nothing was changed", "orders/3");
        assertThat(JsonParser.parseString(
                                muster("plan apply --dry-run -o json " + plan).out())
                        .getAsJsonObject()
                        .get("offset")
                        .getAsInt())
                .isEqualTo(90);
        assertThat(controller.started).isEmpty();
    }

    @Test
    void aChangeOfOneDecisionIsAnsweredWithItsSentence() throws IOException {
        String plan = saved("brokers cordon 4 --reason hot");

        assertThat(muster("plan apply " + plan).out()).isEqualToIgnoringNewLines("Broker 4 is cordoned (hot)");
        assertThat(JsonParser.parseString(muster("plan apply -o json " + plan).out())
                        .getAsJsonObject()
                        .get("message")
                        .getAsString())
                .isEqualTo("Broker 4 is cordoned (hot)");
    }

    @Test
    void aPlanOfAnotherClusterIsRefused() throws IOException {
        String plan = saved("brokers drain 4");
        controller.clusterId = "c-2";

        assertRefused(
                muster("plan apply " + plan),
                ExitCodes.FAILED,
                "it was made for cluster 'c-1', but this is cluster 'c-2'");
    }

    @Test
    void whatIsOnlySupposedCannotBeDone() throws IOException {
        Outcome lost = muster("what-if --lose broker=4 -o json");

        assertRefused(
                muster("plan apply " + file(lost.out())), ExitCodes.USAGE, "it simulates lost or joining brokers");
    }

    @ParameterizedTest
    @ValueSource(
            strings = {
                "",
                " ",
                "drain 4",
                "null",
                "7",
                "[]",
                "[{}]",
                "{",
                "{}",
                "{} {}",
                "{\"moves\": 7}",
                "{\"offset\": \"many\"}",
                "{\"brokers\": [{\"id\": 4, \"state\": \"FENCED\"}]}",
                "{\"suppositions\": [null]}",
                "{\"suppositions\": [{}], \"offset\": 7}",
                "{\"suppositions\": [{\"operation\": {\"kind\": \"EXPLODE\"}}], \"offset\": 7}",
                "\u0000\ufffd"
            })
    void whatIsNoPlanIsRefusedInOneSentence(String text) throws IOException {
        assertRefused(muster("plan apply " + file(text)), ExitCodes.USAGE, "");
    }

    @Test
    void aFileThatCannotBeReadIsRefusedInOneSentence() throws IOException {
        assertRefused(muster("plan apply " + dir.resolve("none")), ExitCodes.USAGE, "There is no file ");
        assertRefused(muster("plan apply " + dir), ExitCodes.USAGE, "Cannot read " + dir);
        assertRefused(muster("plan apply " + file("[".repeat(100_000))), ExitCodes.USAGE, "contains no plan");
        assertRefused(
                muster("plan apply " + file("{} {}")),
                ExitCodes.USAGE,
                "contains no plan (invalid JSON at line 1 column 5)");
    }

    @ParameterizedTest
    @CsvSource(
            delimiter = '|',
            value = {
                "{\"offset\": 7,} | line 2 column 15",
                "{\"notes\": [\"a\",]} | notes",
                "{\"offset\": 7 | line 2 column 13",
                "{\"offset\": 7 \"notes\": []} | line 2 column 15",
                "{\"ofset\": 7} | ofset",
                "{\"offset\": \"x\"} | \"x\"",
                "{}{} | line 2 column 4"
            })
    void aMalformedPlanIsRefusedWithItsPositionOrField(String text, String expected) throws IOException {
        assertRefused(muster("plan apply " + file("\n" + text)), ExitCodes.USAGE, expected);
    }

    @Test
    void theDryRunOfACreationIsRefusedWithTheCommandsThatMakePlans() throws IOException {
        assertRefused(muster("plan apply " + file("{\"resource\": {}}")), ExitCodes.USAGE, "'resources alter'");
    }
}
