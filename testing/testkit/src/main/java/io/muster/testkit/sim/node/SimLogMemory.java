package io.muster.testkit.sim.node;

import io.muster.agent.core.base.LogMemory;
import io.muster.testkit.sim.world.SimDisk;
import java.util.OptionalLong;

/** The log id in a broker's {@code log.dir}. It binds a broker that has held a durable replica and has no data directory. Not thread-safe. */
final class SimLogMemory implements LogMemory {
    private final SimDisk disk;
    private final OptionalLong required;

    SimLogMemory(SimDisk disk, boolean hasDataDirectory) {
        this.disk = disk;
        this.required = hasDataDirectory || disk.durableLogId() == 0
                ? OptionalLong.empty()
                : OptionalLong.of(disk.durableLogId());
    }

    @Override
    public OptionalLong requiredLogId() {
        return required;
    }

    @Override
    public void joined(long logId, boolean hasDurableReplica) {
        if (hasDurableReplica) {
            disk.setDurableLogId(logId);
        }
    }
}
