package io.muster.testkit.sim.work;

import io.muster.InternalBuilder;
import io.muster.agent.Partition;
import io.muster.agent.Workload;
import io.muster.agent.core.base.LocalData;
import io.muster.agent.core.port.ElectionEntry;
import io.muster.controller.placement.rules.Handlers;
import io.muster.metadata.image.MetadataImage;
import io.muster.testkit.invariant.Invariants;
import io.muster.testkit.sim.world.NodeClock;
import io.muster.testkit.sim.world.SimMachine;
import io.muster.testkit.sim.world.SimProcess;
import io.muster.testkit.sim.world.SimWorld;
import io.muster.testkit.sim.world.VirtualScheduler;
import java.util.Objects;
import java.util.SplittableRandom;
import java.util.concurrent.atomic.AtomicReference;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/**
 * The work on all brokers of one cluster.
 *
 * @param application the real application; null for the generated one
 * @param store the storage of the generated application
 * @param faults the faults of calls into it
 * @param slowCalls the durations of its healthy calls
 * @param loads the loads that it reports
 * @param data the data of durable partitions
 * @param checkpoints the checkpoints of the generated application
 * @param invariants has the newest committed image
 * @param bugs bugs that a test adds
 * @param features those of the run
 */
public record SimWork(
        @Nullable SimApplication application,
        SimStore store,
        CallFaults faults,
        SlowCalls slowCalls,
        ReportedLoads loads,
        SimData data,
        SimCheckpoints checkpoints,
        Invariants invariants,
        WorkBugs bugs,
        SimFeatures features) {
    /**
     * A broker's process has started.
     *
     * @param world what is around it
     * @param clock the clock of its machine
     * @param onBroken called if a check fails in a task of the application
     */
    public BrokerWork start(
            WorkHost host,
            SimWorld world,
            NodeClock clock,
            Consumer<AssertionError> onBroken,
            SplittableRandom random) {
        SimProcess process = host.process();
        LocalCopies copies = new LocalCopies(
                data, invariants, host, world.machine(process.node()).disk().starts());
        if (application == null) {
            SimMachine machine = world.machine(process.node());
            LocalLogs logs = new LocalLogs(
                    data.logs(),
                    process,
                    partition -> handles(host, partition),
                    world.network(),
                    data.faults(),
                    bugs,
                    random);
            data.logs().started(machine.incarnation(), logs);
            return new MadeUpWork(
                    host,
                    this,
                    copies,
                    logs,
                    bugs.declared(data.declare(machine, host.brokerId())),
                    new VirtualScheduler(process, clock, onBroken),
                    random);
        }
        AtomicReference<LocalData> found = new AtomicReference<>(LocalData.UNKNOWN);
        SeenRoutes routes = new SeenRoutes(invariants::image, clock::nowNs);
        SimHost simulated = new SimHost(
                process,
                world,
                new VirtualScheduler(process, clock, onBroken),
                routes,
                clock::nowNs,
                found::set,
                (name, callbacks) -> {
                    ElectionEntry entry = host.enter(name, callbacks);
                    return InternalBuilder.candidacy(
                            entry, host.brokerId(), () -> routes.get().leaderOf(name, 0), () -> host.leave(entry));
                });
        Workload workload = application.start(simulated);
        return new RealWork(
                host,
                faults,
                copies,
                random,
                workload,
                Objects.requireNonNull(found.get()),
                new SimWorkerThreads(new VirtualScheduler(process, clock, onBroken), process));
    }

    private static boolean handles(WorkHost host, Partition partition) {
        MetadataImage image = host.image();
        return image.broker(host.brokerId()).isEmpty()
                || image.resource(partition.resourceId())
                        .map(resource -> Handlers.handles(image, host.brokerId(), resource))
                        .orElse(true);
    }
}
