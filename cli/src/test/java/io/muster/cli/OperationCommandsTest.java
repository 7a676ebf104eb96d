package io.muster.cli;

import static org.assertj.core.api.Assertions.assertThat;

import com.google.gson.JsonObject;
import com.google.gson.JsonParser;
import io.muster.cli.output.ExitCodes;
import io.muster.cli.output.Screen;
import io.muster.log.v1.BrokerState;
import io.muster.log.v1.OperationKind;
import io.muster.log.v1.OperationState;
import io.muster.rpc.v1.BrokerInfo;
import io.muster.rpc.v1.BrokerStatus;
import io.muster.rpc.v1.OperationInfo;
import io.muster.rpc.v1.StartOperationRequest;
import io.muster.rpc.v1.Supposition;
import java.io.PrintWriter;
import java.io.StringWriter;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** The commands for planned work on brokers, and those that follow it, against a controller that answers as told. */
class OperationCommandsTest extends ControllerCommandTest {
    private static OperationInfo look(OperationKind kind, OperationState state, int done) {
        return OperationInfo.newBuilder()
                .setId(71)
                .setKind(kind)
                .addBrokers(4)
                .setState(state)
                .setTotal(10)
                .setDone(done)
                .setLeftMs(state == OperationState.RUNNING ? 8_000 : 0)
                .setWaitsFor(state == OperationState.RUNNING ? "It waits for 7 partitions on the way" : "")
                .setStartedMs(1_767_225_600_250L)
                .setActor("ops")
                .build();
    }

    private void looks(OperationInfo... looks) {
        controller.looks.addAll(List.of(looks));
    }

    private StartOperationRequest asked() {
        return controller.started.get(controller.started.size() - 1);
    }

    @Test
    void aDrainIsFollowedToItsEnd() {
        looks(
                look(OperationKind.DRAIN, OperationState.RUNNING, 3),
                look(OperationKind.DRAIN, OperationState.RUNNING, 5),
                look(OperationKind.DRAIN, OperationState.DONE, 10));

        Outcome outcome = muster("brokers drain 4");

        assertThat(outcome.code()).as(outcome.err()).isZero();
        assertThat(outcome.err()).isEmpty();
        assertThat(outcome.out().lines())
                .as("not a line for each look")
                .containsExactly(
                        "The operation began (operation 71)",
                        "3 of 10 moved, about 8s left. It waits for 7 partitions on the way.",
                        "10 of 10 moved; operation 71 is DONE.");
    }

    @Test
    void asJsonEachLineIsTheOperation() {
        looks(look(OperationKind.DRAIN, OperationState.RUNNING, 3), look(OperationKind.DRAIN, OperationState.DONE, 10));

        Outcome outcome = muster("brokers drain 4 -o json");

        assertThat(outcome.code()).as(outcome.err()).isZero();
        List<JsonObject> lines = outcome.out()
                .lines()
                .map(line -> JsonParser.parseString(line).getAsJsonObject())
                .toList();
        assertThat(lines).extracting(line -> line.get("state").getAsString()).containsExactly("RUNNING", "DONE");
        assertThat(lines).extracting(line -> line.get("done").getAsInt()).containsExactly(3, 10);
    }

    @Test
    void anOperationThatWasCancelledIsExitOne() {
        looks(look(OperationKind.DECOMMISSION, OperationState.CANCELLED, 0));

        Outcome outcome = muster("operations watch 71");

        assertThat(outcome.code()).isEqualTo(ExitCodes.FAILED);
        assertThat(outcome.out()).isEqualToIgnoringNewLines("0 of 10 moved; operation 71 is CANCELLED.");
    }

    @Test
    void whoDetachesDoesNotWait() {
        looks(look(OperationKind.DRAIN, OperationState.RUNNING, 0));

        assertThat(muster("brokers drain 4 --detach").out())
                .isEqualToIgnoringNewLines("The operation began (operation 71)");
        Outcome json = muster("brokers drain 4 --detach -o json");
        assertThat(JsonParser.parseString(json.out())
                        .getAsJsonObject()
                        .getAsJsonObject("operation")
                        .get("id")
                        .getAsString())
                .isEqualTo("71");
    }

    /** It lasts for hours: the command ends when the broker can be stopped. */
    @Test
    void maintenanceIsFollowedUntilNothingMoreCanLeaveTheBroker() {
        looks(
                look(OperationKind.MAINTENANCE, OperationState.RUNNING, 3),
                look(OperationKind.MAINTENANCE, OperationState.RUNNING, 8).toBuilder()
                        .setStaying(2)
                        .setLeftMs(1_740_000)
                        .build());

        Outcome outcome = muster("brokers maintenance 4 --for 30m");

        assertThat(outcome.code()).as(outcome.err()).isZero();
        assertThat(outcome.out().lines())
                .last()
                .isEqualTo("8 of 10 moved. 2 stay, because no other broker can lead them. Maintenance expires in 29m0s;"
                        + " cancel it earlier with 'muster operations cancel 71'.");
        assertThat(asked().getDurationMs()).isEqualTo(1_800_000);
    }

    @Test
    void eachCommandAsksForItsOperation() {
        looks(look(OperationKind.DRAIN, OperationState.DONE, 10));

        muster("brokers drain 4 5 --leaders-only --reason hot");
        assertThat(asked().getKind()).isEqualTo(OperationKind.DRAIN_LEADERS);
        assertThat(asked().getBrokersList()).containsExactly(4, 5);
        assertThat(asked().getReason()).isEqualTo("hot");
        muster("brokers decommission 4 --as-far-as-possible");
        assertThat(asked().getKind()).isEqualTo(OperationKind.DECOMMISSION);
        assertThat(asked().getAsFarAsPossible()).isTrue();
        muster("brokers remove 4");
        assertThat(asked().getKind()).isEqualTo(OperationKind.REMOVE);
        assertThat(asked().getAcceptsLoss()).isFalse();
        muster("brokers remove 4 --accept-loss");
        assertThat(asked().getAcceptsLoss()).isTrue();
        muster("brokers replace 4 --with 0");
        assertThat(asked().getKind()).isEqualTo(OperationKind.REPLACE);
        assertThat(asked().hasReplacement()).as("broker 0 is one, too").isTrue();
    }

    @Test
    void aRefusalIsOneSentenceAndExitOne() {
        Outcome outcome = muster("brokers drain 9");

        assertThat(outcome.code()).isEqualTo(ExitCodes.FAILED);
        assertThat(outcome.out()).isEmpty();
        assertThat(outcome.err()).isEqualTo("muster: There is no broker 9 in this cluster.\n");
    }

    @Test
    void whetherBrokersCanStopIsTheExitCode() {
        Outcome yes = muster("brokers can-stop 1");
        assertThat(yes.code()).isZero();
        assertThat(yes.out()).isEqualToIgnoringNewLines("yes");

        Outcome no = muster("brokers can-stop 1 2");
        assertThat(no.code()).isEqualTo(ExitCodes.UNHEALTHY);
        assertThat(no.out().lines()).containsExactly("no", "orders/3 would have no leader", "and 7 more");
        assertThat(muster("brokers can-stop 2 -o json").code()).isEqualTo(ExitCodes.UNHEALTHY);
    }

    @Test
    void operationsAreListedShownAndChanged() {
        looks(look(OperationKind.DRAIN, OperationState.RUNNING, 3));

        assertThat(muster("operations list").out().lines().toList())
                .satisfiesExactly(
                        heading -> assertThat(heading).startsWith("ID").endsWith("WAITS FOR"),
                        row -> assertThat(row)
                                .contains("71", "DRAIN", "RUNNING", "3/10", "8s", "ops", "2026-01-01T00:00:00Z")
                                .endsWith("It waits for 7 partitions on the way"));
        assertThat(muster("operations show 71").out()).containsPattern("Done: +3 of 10");
        assertThat(muster("operations pause 71").out()).isEqualToIgnoringNewLines("PAUSE 71");
        assertThat(muster("operations resume 71").out()).isEqualToIgnoringNewLines("RESUME 71");
        assertThat(muster("operations cancel 71").out()).isEqualToIgnoringNewLines("CANCEL 71");
    }

    @Test
    void cordonsAndIdsAreChangedInOneSentence() {
        assertThat(muster("brokers cordon 4 --reason hot").out())
                .isEqualToIgnoringNewLines("Broker 4 is cordoned (hot)");
        assertThat(muster("brokers uncordon 4").out()).startsWith("Broker 4 is no longer cordoned");
        assertThat(muster("brokers free-id 4").out()).startsWith("Another broker may use the id 4");
    }

    @ParameterizedTest
    @ValueSource(
            strings = {
                "brokers drain",
                "brokers drain four",
                "brokers cordon",
                "brokers maintenance 4",
                "brokers maintenance 4 --for soon",
                "brokers replace 4",
                "brokers replace 4 5",
                "brokers replace 4 --with five",
                "brokers can-stop",
                "operations show",
                "operations watch drain",
                "operations cancel"
            })
    void wrongArgumentsAreExitTwoAndAskNobody(String line) {
        Outcome outcome = muster(line);

        assertThat(outcome.code()).as(outcome.err()).isEqualTo(ExitCodes.USAGE);
        assertThat(outcome.err()).startsWith("muster: ").doesNotContain("Exception");
        assertThat(controller.started).isEmpty();
    }

    @Test
    void idsAreSeparatedByCommasOrSpaces() {
        looks(look(OperationKind.DRAIN, OperationState.DONE, 10));
        for (String command : List.of("drain", "decommission", "remove", "maintenance --for 1m")) {
            assertThat(muster("brokers " + command + " 1,2 4").code()).isZero();
            assertThat(asked().getBrokersList()).containsExactly(1, 2, 4);
        }
        assertThat(muster("brokers can-stop 1,2")).isEqualTo(muster("brokers can-stop 1 2"));
        assertThat(muster("restart plan 1,2")).isEqualTo(muster("restart plan 1 2"));
        assertThat(muster("restart plan ,").code()).isEqualTo(ExitCodes.USAGE);
        assertThat(muster("brokers drain 1,x").err()).contains("'x' is not a whole number");
        muster("what-if --lose broker=1,2");
        assertThat(controller.forecasts.get(0).getSuppositionsList())
                .extracting(Supposition::getLostBroker)
                .containsExactly(1, 2);
    }

    @Test
    void theProgressBarFitsTheTerminal() {
        looks(look(OperationKind.DRAIN, OperationState.RUNNING, 5), look(OperationKind.DRAIN, OperationState.DONE, 10));
        StringWriter out = new StringWriter();
        System.setProperty(Screen.COLUMNS, "40");
        try {
            Main.run(
                    Screen.of(out, true, Map.of()),
                    new PrintWriter(out),
                    ("operations watch 71 --bootstrap " + controller.address()).split(" "));
        } finally {
            System.clearProperty(Screen.COLUMNS);
        }

        assertThat(out.toString()).startsWith("\r[###...] 5 of 10 moved").contains("is DONE.");
        assertThat(out.toString().lines()).allMatch(line -> line.length() < 40);
    }

    @Test
    void theStateOfABrokerNamesItsOperation() {
        looks(look(OperationKind.DRAIN, OperationState.RUNNING, 3));
        BrokerInfo.Builder broker = BrokerInfo.newBuilder()
                .setState(BrokerState.UNFENCED)
                .setCordoned(true)
                .setObserved(BrokerStatus.newBuilder().setUp(true));
        controller.brokers.add(broker.setId(2).build());
        controller.brokers.add(broker.setId(3).setOperation(70).build());
        controller.brokers.add(broker.setId(4).setOperation(71).build());
        controller.brokers.add(
                broker.setId(5).setState(BrokerState.FENCED).clearObserved().build());

        assertThat(muster("brokers list").out())
                .contains(
                        "2  cordoned",
                        "3  UNFENCED (operation 70)",
                        "4  draining (operation 71)",
                        "5  FENCED, draining (operation 71)");
        assertThat(muster("brokers list -o json").out())
                .contains("\"UNFENCED\"")
                .doesNotContain("draining");
    }
}
