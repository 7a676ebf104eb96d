package io.muster.agent.core;

import static org.assertj.core.api.Assertions.assertThat;

import io.muster.config.BrokerKeys;
import io.muster.config.Settings;
import io.muster.error.MusterException;
import io.muster.metadata.image.broker.CodeTags;
import io.muster.rpc.v1.RefusalCode;
import java.util.HashMap;
import java.util.Map;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.Test;

class LargeRegistrationTest {
    @Test
    void itsRefusalNamesTheUpgradeStep() {
        assertThat(failureWithJobs(1_000)).hasMessageContainingAll("stop all nodes for the upgrade", "it is refused");
        assertThat(failureWithJobs(10)).hasMessage("it is refused");
    }

    private static @Nullable MusterException failureWithJobs(int count) {
        Map<String, String> tags = new HashMap<>();
        for (int i = 0; i < count; i++) {
            tags.putAll(CodeTags.of("job-" + i));
        }
        AgentRig rig = new AgentRig(Settings.DEFAULTS.with(BrokerKeys.TAGS, tags));
        rig.core.start(rig.nowNs);
        for (int i = 0; i < 100 && rig.core.failure() == null; i++) {
            rig.pass(500);
            rig.core.connected(rig.stream, rig.nowNs);
            rig.refuse(RefusalCode.BAD_REQUEST, "it is refused", "");
        }
        return rig.core.failure();
    }
}
