package io.muster.agent.core;

import static org.assertj.core.api.Assertions.assertThat;

import io.muster.agent.core.port.AgentState;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class OtherLogTest {
    /** Two logs of one deployment can give a broker the same epoch. */
    @ParameterizedTest
    @CsvSource({"0, ACTIVE", "7, FENCED"})
    void aLeaseCountsOnlyForAnImageOfTheControllersLog(long controllersLogId, AgentState expected) {
        AgentRig rig = new AgentRig();
        rig.controllersLogId = controllersLogId;

        rig.active();

        assertThat(rig.core.state()).isEqualTo(expected);
    }
}
