package io.muster.agent.core;

import static org.assertj.core.api.Assertions.assertThat;

import io.muster.agent.core.base.DataStamp;
import io.muster.agent.core.base.LocalData;
import io.muster.config.Settings;
import io.muster.rpc.v1.Registration;
import io.muster.rpc.v1.SessionUp;
import java.util.OptionalLong;
import org.junit.jupiter.api.Test;

class AgentDataStampTest {
    private long onDisk = 7;
    private final DataStamp stamp = new DataStamp() {
        @Override
        public OptionalLong value() {
            return OptionalLong.of(onDisk);
        }

        @Override
        public void registered() {
            onDisk++;
        }
    };

    private static Registration registration(AgentRig rig) {
        return rig.sent.stream()
                .filter(SessionUp::hasRegister)
                .findFirst()
                .orElseThrow()
                .getRegister()
                .getBroker();
    }

    private static long lastReported(AgentRig rig) {
        return rig.leaseRequests.get(rig.leaseRequests.size() - 1).getDataStamp();
    }

    @Test
    void theRegistrationHasTheStampAsFoundAndTheVotersGetEachLaterOne() {
        AgentRig rig = new AgentRig(Settings.DEFAULTS, LocalData.UNKNOWN.withStamp(stamp)).leading(1, AgentRig.ME);
        assertThat(registration(rig).getDataStamp()).isEqualTo(7);
        assertThat(lastReported(rig)).isEqualTo(8);

        onDisk = 20;
        rig.passWithLease(600);
        assertThat(lastReported(rig)).isEqualTo(20);

        onDisk = 21;
        rig.core.stop(rig.nowNs);
        assertThat(lastReported(rig)).isEqualTo(21);
    }

    @Test
    void aBrokerWithoutADataDirectoryNamesNoStamp() {
        assertThat(registration(new AgentRig().leading(1, AgentRig.ME)).hasDataStamp())
                .isFalse();
    }
}
