package io.muster.cli;

import static org.assertj.core.api.Assertions.assertThat;

import com.google.gson.JsonParser;
import io.muster.cli.output.ExitCodes;
import io.muster.log.v1.CauseKind;
import io.muster.rpc.v1.ForecastReply;
import io.muster.rpc.v1.ReplayHistoryReply;
import io.muster.rpc.v1.ReplayTotals;
import io.muster.rpc.v1.ReplayedOutage;
import io.muster.rpc.v1.Supposition.WhatCase;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

class WhatIfCommandTest extends ControllerCommandTest {
    @Test
    void settingsComeFirstAndTogether() {
        controller.forecast = ForecastReply.newBuilder()
                .setMovesAtOnce(5)
                .setReplacementDelayMs(90_000)
                .addNotes("balance.interval.ms has no influence here: because.")
                .build();
        Outcome outcome =
                muster("what-if --lose broker=3 --set moves.in.flight.max=5 --add rack=b --set balance.interval.ms=10");

        assertThat(outcome.code()).as(outcome.err()).isZero();
        assertThat(outcome.out())
                .contains("At most 5 move at once.", "once it has been down for 90 s.")
                .endsWith("balance.interval.ms has no influence here: because.\n");
        assertThat(controller.forecasts.get(0).getSuppositionsList())
                .extracting(supposition -> supposition.getWhatCase())
                .containsExactly(WhatCase.SETTINGS, WhatCase.LOST_BROKER, WhatCase.NEW_BROKER);
        assertThat(controller.forecasts.get(0).getSuppositions(0).getSettings().getChangesList())
                .extracting(change -> change.getKey() + "=" + change.getValue())
                .containsExactly("moves.in.flight.max=5", "balance.interval.ms=10");
    }

    private static ReplayTotals.Builder totals(int fencings, int moved, long leaderlessMs) {
        return ReplayTotals.newBuilder()
                .setFencings(fencings)
                .setReplicasMoved(moved)
                .setLeaderlessMs(leaderlessMs);
    }

    private static ReplayedOutage.Builder outage(int broker) {
        return ReplayedOutage.newBuilder()
                .setBroker(broker)
                .setFencedMs(1_767_225_600_250L)
                .setKind(CauseKind.SESSION_TIMEOUT);
    }

    @Test
    void thePastIsShownBesideWhatWouldHaveBeen() {
        controller.replayed = ReplayHistoryReply.newBuilder()
                .setFromMs(1_767_225_600_000L)
                .setUntilMs(1_767_229_200_000L)
                .setWas(totals(3, 40, 12_000))
                .setWouldBe(totals(2, 0, 15_500))
                .setOutageCount(3)
                .addOutages(outage(2).setAwayMs(1500).setAvoided(true))
                .addOutages(outage(3).setAwayMs(-1).setLaterMs(3000).setWas(totals(1, 40, 0)))
                .addUnknown("How many is not known.")
                .build();
        Outcome outcome = muster("what-if --replay --since 2026-01-01T00:00:00Z --set broker.session.timeout.ms=6000");

        assertThat(outcome.code()).as(outcome.err()).isZero();
        assertThat(outcome.out().lines())
                .containsExactly(
                        "Nothing was changed. Replay of the log from 2026-01-01T00:00:00Z to 2026-01-01T01:00:00Z, actual and"
                                + " simulated:",
                        "",
                        "                                                WAS  WOULD BE",
                        "broker fencings                                   3         2",
                        "replicas moved because a broker stayed down      40         0",
                        "partition-seconds with an unresponsive leader  12.0      15.5",
                        "",
                        "FENCED AT             BROKER  CAUSE            BACK AFTER  WOULD BE     MOVED  WOULD BE",
                        "2026-01-01T00:00:00Z       2  SESSION_TIMEOUT       1.50s  not fenced       0         0",
                        "2026-01-01T00:00:00Z       3  SESSION_TIMEOUT           -  3.00s later     40         0",
                        "and 1 more ('-o json' lists the first 1,000)",
                        "",
                        "Limits of the replay:",
                        "- How many is not known.");
        assertThat(controller.replays.get(0).getSinceMs()).isEqualTo(1_767_225_600_000L);
        assertThat(controller.replays.get(0).getSettings(0).getValue()).isEqualTo("6000");
        assertThat(JsonParser.parseString(
                                muster("what-if --replay --set a=1 -o json").out())
                        .getAsJsonObject()
                        .getAsJsonObject("wouldBe")
                        .get("fencings")
                        .getAsInt())
                .isEqualTo(2);
    }

    @ParameterizedTest
    @ValueSource(
            strings = {
                "what-if",
                "what-if --set moves.in.flight.max",
                "what-if --set a=1 --since 1h",
                "what-if --replay",
                "what-if --replay --since 1h",
                "what-if --replay --set a=1 --lose broker=3",
                "what-if --replay --set a=1 --since soon"
            })
    void wrongArgumentsAreExitTwoAndAskNobody(String line) {
        Outcome outcome = muster(line);

        assertThat(outcome.code()).as(outcome.err()).isEqualTo(ExitCodes.USAGE);
        assertThat(outcome.err()).startsWith("muster: ").doesNotContain("Exception");
        assertThat(controller.forecasts).isEmpty();
        assertThat(controller.replays).isEmpty();
    }
}
