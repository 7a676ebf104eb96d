package io.muster.agent.core;

import static org.assertj.core.api.Assertions.assertThat;

import io.muster.Workloads;
import io.muster.agent.Ownership;
import io.muster.agent.Partition;
import io.muster.agent.Workload;
import io.muster.agent.core.base.LocalData;
import io.muster.agent.core.port.Callback;
import io.muster.agent.core.port.CallbackKind;
import io.muster.agent.work.Application;
import io.muster.config.Settings;
import io.muster.log.v1.BrokerState;
import io.muster.log.v1.StateKind;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.LinkedBlockingQueue;
import java.util.concurrent.ThreadPoolExecutor;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.Test;

/** A process without a lease may have been replaced by one that uses the same files. */
class DropUnderLeaseTest implements Workload {
    private static final int ME = AgentRig.ME;
    private static final long LEASE_OVER_MS = 2_500;

    private final List<Partition> dropped = new CopyOnWriteArrayList<>();

    @Override
    public void lead(Ownership ownership) {}

    @Override
    public void release(Ownership ownership, Duration timeLeft) {}

    @Override
    public void drop(Partition partition) {
        dropped.add(partition);
    }

    /** Has a prepared replica of a durable partition that broker 2 leads. */
    private static AgentRig following() {
        AgentRig rig = new AgentRig().active();
        rig.apply(rig.log.register(2, "other"));
        rig.apply(rig.log.setState(2, BrokerState.UNFENCED));
        rig.apply(rig.log.create("shards", StateKind.STATE_DURABLE, 1, 2, 2, ME));
        rig.returnAll();
        return rig;
    }

    private static void remove(AgentRig rig) {
        rig.apply(rig.log.change("shards", edit -> edit.dropReplica(ME)));
    }

    private static void makeCall(AgentRig rig, Workload workload) throws Exception {
        Callback call = rig.call();
        var unused = Application.dispatch(workload, call);
        rig.returns(call, null);
    }

    private void assertDroppedOnlyAfterRenewal(AgentRig rig) throws Exception {
        assertThat(rig.calls).isEmpty();
        assertThat(dropped).isEmpty();

        rig.pass(500);
        rig.renewAfterReconnect();
        assertThat(rig.callKinds()).containsExactly(CallbackKind.DROP);
        makeCall(rig, this);
        assertThat(dropped).hasSize(1);
        assertThat(rig.core.replicaCounts().replicas()).isZero();
    }

    @Test
    void aRemovalThatArrivesAfterTheLeaseHasExpiredWaitsForTheNextLease() throws Exception {
        AgentRig rig = following();
        rig.freeze(LEASE_OVER_MS);
        remove(rig);

        assertDroppedOnlyAfterRenewal(rig);
    }

    @Test
    void aCallThatWaitedForAThreadUntilTheLeaseExpiredIsNotMade() throws Exception {
        AgentRig rig = following();
        remove(rig);
        rig.freeze(LEASE_OVER_MS);
        makeCall(rig, this);

        assertDroppedOnlyAfterRenewal(rig);
    }

    @Test
    void norIsOneThatWaitedInTheApplicationsExecutor() throws Exception {
        AgentRig rig = following();
        remove(rig);
        var late = new ThreadPoolExecutor(1, 1, 0, TimeUnit.SECONDS, new LinkedBlockingQueue<>()) {
            @Override
            protected void beforeExecute(Thread thread, Runnable task) {
                rig.freeze(LEASE_OVER_MS);
            }
        };
        try {
            makeCall(rig, Workloads.on(late, this));
        } finally {
            late.shutdown();
        }

        assertDroppedOnlyAfterRenewal(rig);
    }

    @Test
    void aReplicaThatReturnsMeanwhileIsPreparedAndNeverDropped() throws Exception {
        AgentRig rig = following();
        remove(rig);
        rig.freeze(LEASE_OVER_MS);
        rig.apply(rig.log.change("shards", edit -> edit.addReplica(ME)));
        rig.renewAfterReconnect();
        makeCall(rig, this);

        assertThat(dropped).isEmpty();
        assertThat(rig.callKinds()).containsExactly(CallbackKind.PREPARE);
    }

    @Test
    void anOrphanWaitsForTheFirstLease() throws Exception {
        AgentRig rig = new AgentRig(Settings.DEFAULTS, new LocalData("data", List.of(new Partition("gone", 0, 0))));
        rig.core.start(rig.nowNs);
        rig.connect();
        rig.log.register(ME, "inc-1");
        rig.feedAll();
        rig.registered(rig.log.epoch(ME));
        rig.apply(rig.log.setState(ME, BrokerState.UNFENCED));

        assertDroppedOnlyAfterRenewal(rig);
    }
}
