package io.muster.testkit.sim.work;

import io.muster.log.v1.StateKind;
import io.muster.metadata.image.resource.Resource;
import java.util.HashMap;
import java.util.Map;
import java.util.function.IntConsumer;
import org.jspecify.annotations.Nullable;

/** The faults of the brokers' data disks and replication links. Sessions and the metadata log are not affected. Not thread-safe. */
public final class ReplicaFaults {
    /** A defect of one machine. It survives restarts. */
    public enum Defect {
        /** The application fails its durable replicas, and their {@code prepare} throws. */
        FULL_DISK,
        /** As a follower, it fetches for only two of every six seconds. */
        LAGGING,
        /** It exchanges no data of replicated partitions with other brokers. */
        BROKEN_LINK
    }

    private record Fault(int machine, Defect defect) {}

    private final Map<Fault, Runnable> faults = new HashMap<>();
    private @Nullable IntConsumer onSlowCopy;

    /** Returns the repair. {@code onHit} runs whenever the defect has an effect. */
    public Runnable add(int machine, Defect defect, Runnable onHit) {
        Fault fault = new Fault(machine, defect);
        faults.put(fault, onHit);
        return () -> faults.remove(fault);
    }

    /** Until the returned repair, the {@code prepare} of a new durable replica reports progress, and does not finish. */
    public Runnable slowCopies(IntConsumer onCopyTo) {
        onSlowCopy = onCopyTo;
        return () -> onSlowCopy = null;
    }

    public void heal() {
        faults.clear();
        onSlowCopy = null;
    }

    /** True if a defect keeps the machine from holding an up-to-date replica of the resource. */
    public boolean affects(int machine, Resource resource) {
        return (resource.stateKind() == StateKind.STATE_DURABLE && has(machine, Defect.FULL_DISK))
                || (resource.isReplicated() && (has(machine, Defect.LAGGING) || has(machine, Defect.BROKEN_LINK)));
    }

    public boolean has(int machine, Defect defect) {
        return faults.containsKey(new Fault(machine, defect));
    }

    boolean hits(int machine, Defect defect) {
        return CallFaults.hit(faults.get(new Fault(machine, defect)));
    }

    boolean slowsCopyTo(int machine) {
        if (onSlowCopy != null) {
            onSlowCopy.accept(machine);
        }
        return onSlowCopy != null;
    }
}
