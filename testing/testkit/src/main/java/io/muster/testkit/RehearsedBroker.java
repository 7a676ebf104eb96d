package io.muster.testkit;

import io.muster.Candidacy;
import io.muster.agent.Partition;
import io.muster.agent.Workload;
import io.muster.agent.core.base.LocalData;
import io.muster.routes.Routes;
import io.muster.testkit.sim.work.SimHost;
import io.muster.testkit.sim.world.SimProcess.Turn;
import java.time.Duration;
import java.util.Collection;
import java.util.List;
import java.util.concurrent.ScheduledExecutorService;
import java.util.function.LongSupplier;

/**
 * The process in which a workload runs. If it crashes, its tasks are lost; if it is paused, they wait. After a restart there is a new instance
 * with a new workload.
 */
public final class RehearsedBroker {
    private final SimHost host;

    RehearsedBroker(SimHost host) {
        this.host = host;
    }

    /** The broker's id; unchanged after a restart. */
    public int nodeId() {
        return host.process().node();
    }

    /** Runs tasks in virtual time; a workload must use it instead of its own threads. */
    public ScheduledExecutorService scheduler() {
        return host.scheduler();
    }

    /** Replaces {@link System#nanoTime} in this process. */
    public LongSupplier nanoClock() {
        return host.nanoClock();
    }

    /**
     * The routes, as {@code Muster.routes()} returns them on this member. They may be a tenth of a second old, so a request occasionally
     * reaches a former leader.
     */
    public Routes routes() {
        return host.routes().get();
    }

    /**
     * Registers an action to run when this process dies, for any reason. For example, an operating system frees its locks and closes its files,
     * or a database closes its sessions, perhaps {@link #later}.
     */
    public void onDeath(Runnable action) {
        host.process().on(Turn.KILLED, action);
    }

    /** Registers an action to run when this process is paused. The process keeps its locks, but a server may close its sessions. */
    public void onPause(Runnable action) {
        host.process().on(Turn.PAUSED, action);
    }

    /** Registers an action to run when this process resumes after a pause. */
    public void onResume(Runnable action) {
        host.process().on(Turn.RESUMED, action);
    }

    /**
     * Schedules an effect that has left the process, such as a request on its way to a server: it happens after the delay, even if the process
     * is dead or paused by then. This exposes a workload to the late writes of a former owner.
     */
    public void later(Duration delay, Runnable effect) {
        host.world().queue().after(delay.toNanos(), effect);
    }

    /** True while the network carries messages between this broker and another node, in both directions. */
    public boolean reaches(int nodeId) {
        return host.world().network().connected(nodeId(), nodeId);
    }

    /**
     * Simulates {@code Muster.Builder.data}; call it while the workload is created.
     *
     * @param dataId must change whenever the world lets this broker lose writes
     * @param stored the partitions for which it stores data; the orphans among them are dropped
     */
    public void data(String dataId, Collection<Partition> stored) {
        host.data().accept(new LocalData(dataId, List.copyOf(stored)));
    }

    /**
     * Simulates {@code Muster.enter}. Nothing may block in a rehearsal, so use the callbacks of {@code workload}, {@link Candidacy#ownership} and
     * {@link Candidacy#close}. A check finds the owner with {@code ownersOf(name, 0)}.
     *
     * @since 0.7.0
     */
    public Candidacy enter(String name, Workload workload) {
        return host.elections().apply(name, workload);
    }

    /** Adds a line of the workload to the trace of the run. */
    public void trace(String line) {
        host.world().trace(() -> "broker " + nodeId() + ": " + line);
    }
}
