package io.muster.cli;

import static org.assertj.core.api.Assertions.assertThat;

import io.muster.cli.output.ExitCodes;
import io.muster.rpc.v1.SetSettingsRequest;
import io.muster.rpc.v1.SettingInfo;
import io.muster.rpc.v1.SettingSource;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

class SettingsCommandTest extends ControllerCommandTest {
    @BeforeEach
    void start() {
        controller.settings.add(SettingInfo.newBuilder()
                .setKey("balance.interval.ms")
                .setValue("1000")
                .setSource(SettingSource.SETTING_DEFAULT)
                .build());
        controller.settings.add(SettingInfo.newBuilder()
                .setKey("moves.in.flight.max")
                .setValue("50")
                .setSource(SettingSource.SETTING_CLUSTER)
                .setActor("ops")
                .setChangedMs(1_767_225_600_250L)
                .setReason("night")
                .setOwnValue("70")
                .setDefaultValue("100")
                .setRange("1 to 1000000")
                .setMeaning("How many.")
                .build());
    }

    @Test
    void eachValueIsListedWithItsSource() {
        assertThat(muster("settings list").out().lines())
                .containsExactly(
                        "KEY                  VALUE  SOURCE",
                        "balance.interval.ms  1000   default",
                        "moves.in.flight.max  50     cluster");
    }

    @Test
    void oneIsDescribedWithWhoSetItWhenAndWhy() {
        assertThat(muster("settings describe moves.in.flight.max").out().lines())
                .containsExactly(
                        "Key:      moves.in.flight.max",
                        "Value:    50",
                        "Source:   cluster",
                        "SetBy:    ops",
                        "SetAt:    2026-01-01T00:00:00Z",
                        "Reason:   night",
                        "Without:  70",
                        "Default:  100",
                        "Range:    1 to 1000000",
                        "Meaning:  How many.");
        assertThat(muster("settings describe balance.interval.ms").out()).doesNotContain("SetBy", "Without");
    }

    @Test
    void severalAreSetInOneRequest() {
        Outcome outcome = muster("settings set a.b=1 c.d=x=y --reason night --dry-run");

        assertThat(outcome.code()).as(outcome.err()).isZero();
        assertThat(outcome.out().lines()).containsExactly("Nothing was changed. Expected result: Done");
        SetSettingsRequest asked = controller.set.get(0);
        assertThat(asked.getChangesList())
                .extracting(change -> change.getKey() + " " + change.getValue())
                .containsExactly("a.b 1", "c.d x=y");
        assertThat(asked.getReason()).isEqualTo("night");
        assertThat(asked.getOptions().getDryRun()).isTrue();
    }

    @Test
    void oneIsTakenBackByItsName() {
        assertThat(muster("settings unset a.b").code()).isZero();
        assertThat(controller.set.get(0).getChanges(0).hasValue()).isFalse();
    }

    @Test
    void withoutAValueNothingIsAsked() {
        Outcome outcome = muster("settings set moves.in.flight.max");

        assertThat(outcome.code()).isEqualTo(ExitCodes.USAGE);
        assertThat(outcome.err()).contains("must be KEY=VALUE");
        assertThat(controller.set).isEmpty();
    }
}
