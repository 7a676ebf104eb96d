package io.muster.testkit.sim.work;

import io.muster.agent.Ownership;
import io.muster.agent.Partition;
import io.muster.agent.core.base.LocalData;
import io.muster.agent.core.port.Callback;
import io.muster.agent.core.port.CallbackKind;
import io.muster.agent.core.port.ReleaseOutcome;
import io.muster.agent.core.port.WorkerThreads;
import io.muster.testkit.sim.world.SimProcess;
import java.io.IOException;
import java.util.SplittableRandom;
import java.util.concurrent.CancellationException;

/** The application on one broker, as the simulator calls it for the agent. Not thread-safe. */
public abstract class BrokerWork {
    static final long MS = 1_000_000;
    static final long BLOCKED_POLL_NS = 2000 * MS;

    final WorkHost host;
    final SplittableRandom random;
    final CallFaults faults;
    final LocalCopies copies;
    private final CallJournal journal = new CallJournal();
    private boolean hanging;

    BrokerWork(WorkHost host, CallFaults faults, LocalCopies copies, SplittableRandom random) {
        this.copies = copies;
        this.host = host;
        this.faults = faults;
        this.random = random;
        host.process().on(SimProcess.Turn.KILLED, () -> journal.inLead().forEach(faults::countDeathInLead));
    }

    /** The agent makes a call. The call takes some time; its end is reported to {@link WorkHost#returned}. */
    public final void run(Callback callback) {
        copies.began(callback);
        journal.began(callback);
        if (callback.kind() == CallbackKind.PREPARE && faults.failsPrepare(host.brokerId(), callback.partition())) {
            host.process()
                    .after(MS, () -> host.returned(callback, new IOException("planted: the disk is not mounted")));
        } else {
            runUnlessBlocked(callback);
        }
    }

    private void runUnlessBlocked(Callback callback) {
        if (faults.blocks(host.brokerId(), CallFaults.Blocked.of(callback.kind()))) {
            if (callback instanceof Callback.Prepare prepare
                    && !prepare.preparation().start()) {
                host.process().after(0, () -> host.returned(callback, new CancellationException()));
                return;
            }
            host.process().after(BLOCKED_POLL_NS, () -> runUnlessBlocked(callback));
            return;
        }
        long takesNs = switch (callback.kind()) {
            case PREPARE -> random.nextLong(300 * MS);
            case LEAD -> random.nextLong(faults.isThrowing() && random.nextInt(20) == 0 ? 3000 * MS : 20 * MS);
            case BEFORE_RELEASE -> random.nextLong(longest(random.nextInt(10) == 0 ? 3000 * MS : 100 * MS) / 2);
            case RELEASE -> random.nextLong(longest(random.nextInt(10) == 0 ? 1500 * MS : 50 * MS));
            case DROP, REPLICAS_CHANGED, PROPERTIES_CHANGED -> random.nextLong(10 * MS);
        };
        if (callback.kind() == CallbackKind.RELEASE && faults.isReleaseSlow()) {
            takesNs += 6000 * MS;
        }
        if (hanging) {
            faults.countHung();
            takesNs += random.nextLong(8000 * MS);
        }
        run(callback, takesNs);
    }

    /**
     * How long the application may keep a partition that is to be handed over, if it would like to keep it for {@code ns}. While nothing
     * fails it lets go in time, so that a trial can measure how soon a partition is led again.
     */
    final long longest(long ns) {
        return faults.isThrowing() ? ns : Math.min(ns, host.releaseNs() / 2);
    }

    /** See {@link io.muster.agent.core.port.AgentOutputs#isImplemented}. */
    public abstract boolean isImplemented(CallbackKind kind, Partition partition);

    /** See {@link io.muster.agent.core.port.AgentOutputs#skipPrepare}. */
    public boolean skipPrepare(Partition partition) {
        return false;
    }

    abstract void run(Callback callback, long takesNs);

    /** Where the workers of keys run. */
    public abstract WorkerThreads threads();

    /** The broker has become the owner of a partition. */
    public abstract void granted(Ownership ownership);

    /** Nothing runs under the ownership any more. */
    public void released(Ownership ownership, ReleaseOutcome outcome) {}

    /** Called from time to time, so that the owners do some work. */
    public abstract void turn();

    /** What the application said about its data when it started. */
    public LocalData data() {
        return LocalData.UNKNOWN;
    }

    /** The application finds one of its durable replicas corrupt. Returns false if it has none that the simulator can damage. */
    public boolean corruptReplica() {
        return false;
    }

    public final CallJournal journal() {
        return journal;
    }

    /** Turns very slow calls on or off. */
    public final void hang(boolean on) {
        hanging = on;
    }
}
