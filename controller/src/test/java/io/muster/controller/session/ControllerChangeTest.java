package io.muster.controller.session;

import static org.assertj.core.api.Assertions.assertThat;

import io.muster.controller.Rig;
import io.muster.rpc.v1.ConnectionPath;
import io.muster.rpc.v1.ControllerNotice;
import io.muster.rpc.v1.WatchControllerRequest;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.Test;

/** A new controller renews the leases of live brokers without delay. */
class ControllerChangeTest {
    @AutoClose
    private final Rig rig = new Rig().lead();

    private void changeController() {
        rig.quorum.depose(1, "test");
        rig.settle();
        rig.lead();
    }

    @Test
    void watchersHearOfIt() {
        List<ControllerNotice> notices = new ArrayList<>();
        rig.controller
                .watchers()
                .open(WatchControllerRequest.getDefaultInstance(), ConnectionPath.CONNECTION_DIRECT, notices::add);
        long before = rig.controller.epoch();

        changeController();

        assertThat(notices.get(0).getControllerEpoch()).isEqualTo(before);
        assertThat(notices.get(notices.size() - 1).getControllerEpoch()).isGreaterThan(before);
    }

    @Test
    void aSupersededControllerIgnoresItsReelection() {
        long epoch = rig.controller.epoch();
        rig.controller.supersede();

        rig.controller.onLeading(epoch + 1, rig.log.image());
        rig.settle();

        assertThat(rig.controller.epoch()).isZero();
    }

    @Test
    void neitherABusyDecisionLoopNorAStalledFeedNorOtherBrokersDelayTheFirstRenewal() {
        rig.client(2);
        long stalledAt = rig.log.image().nextOffset();
        rig.client(3);
        changeController();
        rig.loopStalled = true;
        rig.new Client(3).register().beat();
        rig.pass(10);

        Rig.Client late = rig.new Client(2).register();
        late.applied = stalledAt;
        late.beat();
        rig.pass(30);

        assertThat(late.renewals()).isOne();
    }
}
