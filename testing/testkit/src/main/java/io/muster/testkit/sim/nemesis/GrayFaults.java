package io.muster.testkit.sim.nemesis;

import io.muster.testkit.sim.node.SimBroker;
import io.muster.testkit.sim.node.SimCluster;
import io.muster.testkit.sim.node.SimVoter;
import io.muster.testkit.sim.world.SimMachine;
import io.muster.testkit.sim.world.SimProcess;
import java.util.SplittableRandom;

/**
 * Faults of processes that are alive but not healthy: they pause, hang, report themselves unhealthy, or have a wall
 * clock that jumps. Not thread-safe.
 */
final class GrayFaults {
    private static final long MS = 1_000_000;
    private static final long DAY_MS = 24 * 3600 * 1000L;

    private final SimCluster cluster;
    private final SplittableRandom random;
    private final Victims victims;
    private final FaultRound round;

    GrayFaults(SimCluster cluster, SplittableRandom random, Victims victims, FaultRound round) {
        this.cluster = cluster;
        this.random = random;
        this.victims = victims;
        this.round = round;
    }

    boolean pause() {
        SimMachine machine = cluster.node(victims.preferred()).machine();
        SimProcess process = machine.process();
        if (process == null || !machine.isAwake()) {
            return false;
        }
        process.pause();
        round.within(longestPauseMs(), process::resume);
        return true;
    }

    boolean starve() {
        SimProcess process = cluster.node(victims.preferred()).machine().process();
        if (process == null || process.isDead()) {
            return false;
        }
        process.cpu().starve(random.nextLong(MS, 100 * MS));
        round.within(10_000, process.cpu()::heal);
        return true;
    }

    /** A machine sleeps. */
    boolean suspend() {
        SimMachine machine = cluster.node(victims.preferred()).machine();
        SimProcess process = machine.process();
        // A wall clock that is set back can hide a sleep; see ownership.md for what is not covered.
        boolean isHidden = !machine.tellsBootTime() && machine.wallOffMs() != 0;
        if (process == null || !machine.isAwake() || isHidden) {
            return false;
        }
        process.pause();
        machine.clock().sleep();
        round.within(longestPauseMs(), () -> {
            machine.clock().wake();
            process.resume();
        });
        return true;
    }

    private long longestPauseMs() {
        return random.nextBoolean() ? 2500 : 15_000;
    }

    boolean stepWallClock() {
        SimMachine machine = cluster.node(victims.preferred()).machine();
        if (machine.clock().isAsleep() && !machine.tellsBootTime()) {
            return false;
        }
        machine.setWallOffMs(random.nextLong(-DAY_MS, DAY_MS));
        return true;
    }

    boolean stallLoop() {
        SimVoter controller = cluster.controller();
        if (controller == null) {
            return false;
        }
        controller.stall(true);
        cluster.queue().after(random.nextLong(12_000 * MS), () -> controller.stall(false));
        return true;
    }

    boolean unhealthy() {
        SimBroker broker = cluster.node(victims.anyNode()).broker();
        if (broker == null) {
            return false;
        }
        broker.health("planted");
        cluster.queue().after(random.nextLong(8000 * MS), () -> broker.health(""));
        return true;
    }

    boolean hangCallbacks() {
        SimBroker broker = cluster.node(victims.anyNode()).broker();
        if (broker == null) {
            return false;
        }
        broker.hang(true);
        cluster.queue().after(random.nextLong(6000 * MS), () -> broker.hang(false));
        return true;
    }
}
