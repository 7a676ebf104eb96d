package io.muster.testkit.sim.work;

import io.muster.agent.core.base.DataStamp;
import io.muster.testkit.sim.world.EventQueue;
import io.muster.testkit.sim.world.SimDisk;
import java.util.OptionalLong;
import java.util.concurrent.TimeUnit;

/** The stamp of a simulated data directory. It is written when it is read, so it needs no timer. Not thread-safe. */
final class SimDataStamp implements DataStamp {
    private final SimDisk disk;
    private final EventQueue queue;
    private boolean isRegistered;

    SimDataStamp(SimDisk disk, EventQueue queue) {
        this.disk = disk;
        this.queue = queue;
    }

    @Override
    public OptionalLong value() {
        if (isRegistered) {
            disk.setDataStamp(1 + TimeUnit.NANOSECONDS.toSeconds(queue.nowNs()));
        }
        return OptionalLong.of(disk.dataStamp());
    }

    @Override
    public void registered() {
        isRegistered = true;
    }
}
