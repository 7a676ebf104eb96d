package io.muster.controller.session;

import static org.assertj.core.api.Assertions.assertThat;

import io.muster.controller.Rig;
import io.muster.rpc.v1.RefusalCode;
import io.muster.rpc.v1.Register;
import io.muster.rpc.v1.SessionDown;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.Test;

class LogIdentityTest {
    @AutoClose
    private final Rig rig = new Rig();

    /** A follower can apply the first batch before the leader does, and its broker then registers with that log's id. */
    @Test
    void aControllerThatHasNotAppliedTheFirstBatchAsksTheBrokerToRetry() {
        rig.loopStalled = true;
        rig.lead();
        assertThat(rig.controller.isActive()).isTrue();
        assertThat(rig.log.image().nextOffset()).isZero();

        assertThat(register(42).getRefused().getCode()).isEqualTo(RefusalCode.OVERLOADED);

        rig.loopStalled = false;
        rig.settle();
        assertThat(register(42).getRefused().getCode()).isEqualTo(RefusalCode.WRONG_CLUSTER);
        assertThat(register(rig.log.image().logId()).hasRegistered()).isTrue();
    }

    private SessionDown register(long logId) {
        Rig.Client client = rig.new Client(2);
        client.send(Register.newBuilder().setLogId(logId));
        rig.settle();
        return client.last();
    }
}
